/** Calls the scripts in `system/` with the arguments and in the order of dpkg and rpm. */

import { describe, expect, test } from 'vitest'
import { COMMAND_EDITION, SERVER_EDITION, type Edition } from './editions.ts'
import { fakeSystem, type FakeSystem, type ScriptCall } from './testing/fake-system.ts'

type Scenarios = Record<string, readonly ScriptCall[]>

const RELOAD = 'systemctl daemon-reload'
const AGENT_UNITS = ['rollcall-agent', 'rollcall-sentinel-fetch']
const NODE_UNITS = [...AGENT_UNITS, 'rollcall']

const addsUser = (name: string, home: string) => [
  `groupadd --system ${name}`,
  `useradd --system --gid ${name} --home-dir ${home} --shell /usr/sbin/nologin ${name}`,
]
const stopsAndDisables = (unit: string) => [
  `systemctl stop ${unit}.service`,
  `systemctl --no-reload disable ${unit}.service`,
]
const withoutReloads = (changes: readonly string[]) => changes.filter((one) => one !== RELOAD)

const AGENT_SET_UP = [
  'install -d -m 0755 -o root -g root /etc/rollcall',
  ...addsUser('rollcall-agent', '/nonexistent'),
  ...addsUser('rollcall-sentinel', '/nonexistent'),
]
const NODE_SET_UP = [
  ...addsUser('rollcall', '/var/lib/rollcall'),
  'install -d -m 0700 -o rollcall -g rollcall /var/lib/rollcall',
  'install -d -m 0700 -o rollcall -g rollcall /var/backups/rollcall',
]

/** The scripts before and after the files are unpacked. */
const INSTALLATIONS = {
  dpkg: ['preinstall install', 'postinstall configure '],
  rpm: ['preinstall 1', 'postinstall 1'],
} as const satisfies Scenarios

/** The scripts before and after the files are deleted. */
const REMOVALS = {
  'a removal by dpkg': ['preremove remove', 'postremove remove'],
  'a purge by dpkg': ['preremove remove', 'postremove remove', 'postremove purge'],
  'a removal by rpm': ['preremove 0', 'postremove 0'],
} as const satisfies Scenarios

const UPGRADES: Scenarios = {
  'an upgrade by dpkg': [
    'preremove upgrade 2.0',
    'preinstall upgrade 1.0 2.0',
    'postremove upgrade 2.0',
    'postinstall configure 1.0',
  ],
  'an upgrade by dpkg that fails at its first script': [
    'preremove upgrade 2.0',
    'preremove failed-upgrade 1.0 2.0',
    'postinstall abort-upgrade 2.0',
  ],
  'an upgrade by dpkg that fails after unpacking': [
    'preremove upgrade 2.0',
    'preinstall upgrade 1.0 2.0',
    'postremove upgrade 2.0',
    'postremove failed-upgrade 1.0 2.0',
    'preinstall abort-upgrade 2.0',
    'postremove abort-upgrade 1.0 2.0',
    'postinstall abort-upgrade 2.0',
  ],
  'a failed upgrade of a dependency by dpkg': [
    'preremove deconfigure in-favour libc6 2.0',
    'postinstall abort-deconfigure in-favour libc6 2.0',
  ],
  // rpm passes the number of releases that are installed after the step.
  'an upgrade by rpm': ['preinstall 2', 'postinstall 2', 'preremove 1', 'postremove 1'],
}

function install(system: FakeSystem, edition: Edition, by: keyof typeof INSTALLATIONS = 'dpkg') {
  const [before, after] = INSTALLATIONS[by]
  const { changes } = system.run(edition, before)
  system.unpack(edition)
  return [...changes, ...system.run(edition, after).changes]
}

/** Returns a system with a package whose units run. */
async function setUp(edition: Edition) {
  const system = await fakeSystem()
  install(system, edition)
  for (const unit of edition.units) system.startUnit(unit)
  return system
}

describe.for([
  { edition: COMMAND_EDITION, units: AGENT_UNITS, setsUp: AGENT_SET_UP },
  { edition: SERVER_EDITION, units: NODE_UNITS, setsUp: [...AGENT_SET_UP, ...NODE_SET_UP] },
])('the package $edition.name', ({ edition, units, setsUp }) => {
  test.for(['dpkg', 'rpm'] as const)(
    '%s creates the users, and the folders with their modes and owners, and starts nothing',
    async (by) => {
      expect(install(await fakeSystem(), edition, by)).toEqual([...setsUp, RELOAD])
    },
  )

  test.for(Object.entries(UPGRADES))(
    '%s changes no unit, user or folder, and names the units to restart',
    async ([, calls]) => {
      const system = await setUp(edition)
      const { changes, output } = system.run(edition, ...calls)
      expect([...new Set(changes)]).toEqual([RELOAD])
      expect(output.match(/(?<=systemctl restart )[\w-]+/g)).toEqual(units)
    },
  )

  test.for(Object.entries(REMOVALS))(
    '%s stops and disables the units, and keeps the users and folders',
    async ([, [before, ...after]]) => {
      const system = await setUp(edition)
      expect(system.run(edition, before).changes).toEqual(units.flatMap(stopsAndDisables))
      system.remove('/usr')
      expect(system.run(edition, ...after).changes).toEqual(after.map(() => RELOAD))
    },
  )
})

test('an installation after a removal leaves the users and folders as they are', async () => {
  const system = await setUp(SERVER_EDITION)
  system.remove('/usr')
  system.run(SERVER_EDITION, 'preinstall install 1.0 2.0')
  system.unpack(SERVER_EDITION)
  expect(system.run(SERVER_EDITION, 'postinstall configure 1.0').changes).toEqual([RELOAD])
})

test('an existing user without a group of its name gets that group', async () => {
  const system = await fakeSystem()
  system.addUser('rollcall')
  const accounts = install(system, SERVER_EDITION).filter((one) => one.endsWith(' rollcall'))
  expect(accounts).toEqual(['groupadd --system rollcall'])
})

test.for(['groupadd', 'useradd', 'install'])('the installation fails if %s fails', async (name) => {
  const system = await fakeSystem()
  system.breakProgram(name)
  expect(system.attempt(SERVER_EDITION, 'postinstall 1').status).toBe(1)
})

test('a failure of systemctl prevents neither an installation nor a removal', async () => {
  const system = await fakeSystem()
  system.breakProgram('systemctl')
  install(system, SERVER_EDITION)
  const { changes } = system.run(SERVER_EDITION, ...REMOVALS['a removal by dpkg'])
  expect(changes).toEqual([...NODE_UNITS.flatMap(stopsAndDisables), RELOAD])
})

test('if systemd does not run, the scripts use systemctl only to disable the units', async () => {
  const system = await fakeSystem()
  system.remove('/run/systemd')
  expect(install(system, SERVER_EDITION)).toEqual([...AGENT_SET_UP, ...NODE_SET_UP])
  expect(system.run(SERVER_EDITION, ...REMOVALS['a purge by dpkg']).changes).toEqual(
    NODE_UNITS.map((unit) => `systemctl --no-reload disable ${unit}.service`),
  )
})

describe.for([
  { from: SERVER_EDITION, to: COMMAND_EDITION, swap: stopsAndDisables('rollcall') },
  { from: COMMAND_EDITION, to: SERVER_EDITION, swap: NODE_SET_UP },
])('a change from $from.name to $to.name', ({ from, to, swap }) => {
  test('dpkg refuses the second package, and the units of the first keep running', async () => {
    const system = await setUp(from)
    expect(system.attempt(to, 'preinstall install')).toEqual({
      status: 1,
      changes: [],
      output: expect.stringMatching(`has the package ${from.name}[,.]`),
    })
    expect(system.run(to, 'postremove abort-install').changes).toEqual([RELOAD])
  })

  test('a swap by rpm affects only the node', async () => {
    const system = await setUp(from)
    const installing = install(system, to, 'rpm')
    const erasing = system.run(from, ...REMOVALS['a removal by rpm']).changes
    expect(withoutReloads([...installing, ...erasing])).toEqual(swap)
  })

  test('a later purge of the first package leaves the units of the second alone', async () => {
    const system = await setUp(from)
    system.remove('/usr')
    install(system, to)
    expect(system.run(from, 'postremove purge').changes).toEqual([RELOAD])
  })
})

test.for(['/usr/local/bin/rollcall', '/usr/bin/rollcall'])(
  'dpkg and rpm refuse the package if %s belongs to npm',
  async (command) => {
    const system = await fakeSystem()
    system.addLink(command, '../lib/node_modules/rollcall/bin/rollcall.js')
    for (const [before] of Object.values(INSTALLATIONS)) {
      expect(system.attempt(SERVER_EDITION, before)).toEqual({
        status: 1,
        changes: [],
        output: expect.stringContaining(`${command} belongs to an installation by npm`),
      })
    }
  },
)

test.for(['/etc/systemd/system/rollcall.service', '/usr/local/bin/rollcall'])(
  'an installation says that %s hides a file of the package, and does not delete it',
  async (path) => {
    const system = await setUp(SERVER_EDITION)
    system.addFile(path)
    expect(system.run(SERVER_EDITION, 'postinstall 1')).toEqual({
      changes: [RELOAD],
      output: expect.stringContaining(`${path} hides the`),
    })
  },
)
