/**
 * An operator has installed a cluster with npm and Debian's etcd 3.5, by the guide of the last release
 * without packages, and moves it to the packages. The tests share the cluster, and run in order.
 *
 * @module
 */

import { copyFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { etcdProgram } from '../../../../../scripts/programs/etcd.mjs'
import { prefixOf } from '../../../../../scripts/programs/node-versions.mjs'
import { commandOf } from '../../../../../scripts/programs/releases.ts'
import { setUpPrograms } from '../../../../../scripts/setup.mjs'
import { manualBlocks } from '../../../support/deployments.ts'
import { installFromNpm, run } from '../../programs.ts'
import {
  INCLUDED_ETCD,
  NODES,
  PackageSite,
  SET_UP_WITHIN_MS,
  upgradeBlock,
} from './package-site.ts'

const RELEASE = '0.7.0'
const MOVE = upgradeBlock('From npm to the package')
const PACKAGE_UNIT = /^(\/usr)?\/lib\/systemd\/system\//

let site: PackageSite
let oldGuide: string

const oldCommands = (heading: string) => manualBlocks(heading, 'sh', [oldGuide])[0]

/** Puts into `/mnt` what the old guide downloads: Node.js with npm, etcd, and the release with `lmdb`. */
async function download(): Promise<void> {
  const checkout = join(await commandOf(RELEASE, () => {}), '../../../..')
  oldGuide = join(checkout, 'docs/operate/production.md')
  setUpPrograms(['etcd-3.5'])
  await copyFile(etcdProgram('3.5').path, join(site.shared, 'etcd'))
  await run(['cp', '-a', `${prefixOf('node-26')}/.`, join(site.shared, 'node')])
  await run(['npm', 'pack', '--ignore-scripts', '--pack-destination', site.shared], {
    cwd: checkout,
  })
  const archive = join(site.shared, `rollcall-${RELEASE}.tgz`)
  // This fills a cache, from which the machines install without a network.
  await installFromNpm(join(site.shared, 'npm'), [
    '--cache',
    join(site.shared, 'npm-cache'),
    archive,
  ])
}

/** `prefix` is `/usr` with the Node.js packages of NodeSource and of RHEL. */
async function installWithNpm(host: string, prefix: string): Promise<void> {
  await site.on(host).run(`
    cp -a /mnt/node/bin/node /mnt/node/bin/npm /mnt/etcd /usr/local/bin/
    cp -a /mnt/node/lib /usr/local/
    npm config set prefix=${prefix} cache=/mnt/npm-cache offline=true
    npm install --global --ignore-scripts /mnt/rollcall-${RELEASE}.tgz`)
}

/** Copies files of `rollcall init` to a machine, and runs a step of the old guide there. */
async function followOldGuide(host: string, files: string, heading: string): Promise<void> {
  await site.on(host).run(`
    (cd /mnt/cluster; cp -r ${files} /root)
    DEPLOY=$(npm root --global)/rollcall/deploy
    ${oldCommands(heading)}`)
}

async function memberIds(): Promise<string[]> {
  const members = await site.admin('rollcall members --json')
  return members.match(/"memberId":"\w+"/g)?.toSorted() ?? []
}

/** Returns the answer of the last node's probe, once it contains the text. */
function untilProbeSays(text: string): Promise<string> {
  return site.untilWorks(`curl --silent 'http://node3:7070/readyz?catalog=1' | grep '${text}'`)
}

beforeAll(async () => {
  site = await PackageSite.open()
  await site.build(1, ['deb'])
  await download()
  await site.boot([...NODES, 'workstation'])
  for (const host of ['node1', 'node3', 'workstation']) await installWithNpm(host, '/usr/local')
  await installWithNpm('node2', '/usr')
  await site.on('workstation').run(`cd /mnt\n${oldCommands('2. Create the configuration')}`)
  for (const host of NODES) await followOldGuide(host, 'config rollcall.env', '3. Start the nodes')
  await followOldGuide('workstation', 'agent', '5. Connect agents and teams')
  await site.untilReady()
  await site.untilWorks('rollcall kv put hello world')
}, SET_UP_WITHIN_MS)

beforeEach(({ onTestFailed }) => {
  onTestFailed(() => site.printJournals())
})

afterAll(() => site[Symbol.asyncDispose]())

test.each([
  ['node1', '/usr/local/bin/rollcall'],
  ['node2', '/usr/bin/rollcall'],
])('on %s, the package refuses to install beside %s of npm', async (host, command) => {
  const { code, stdout, stderr } = await site
    .on(host)
    .shell('apt install /mnt/1/rollcall-server_*.deb')
  expect(code).not.toBe(0)
  expect(stdout + stderr).toContain(`${command} belongs to an installation by npm`)
  expect(await site.on(host).run('rollcall --version')).toBe(RELEASE)
})

test('each node moves with its data, and keeps its etcd', async () => {
  const before = await memberIds()
  expect(before).toHaveLength(NODES.length)
  for (const host of NODES) {
    const node = site.on(host)
    expect(await node.run(`cd /mnt/1\n${MOVE}`)).toContain('hides the unit of this package')
    await site.untilReady()
    const pid = await node.property('rollcall', 'MainPID')
    expect(await node.run(`readlink /proc/${pid}/exe`)).toBe('/usr/lib/rollcall/node/bin/node')
    expect(await node.run('readlink /etc/systemd/system/*.wants/rollcall.service')).toMatch(
      PACKAGE_UNIT,
    )
    expect(await node.etcdProcesses()).toMatch(/^\d+ \/usr\/local\/bin\/etcd$/)
    expect(await site.admin(`rollcall kv get hello --server https://${host}:7070`)).toBe('world')
  }
  expect(await memberIds()).toEqual(before)
})

test('an agent moves, and doctor then complains only about the old etcd', async () => {
  const move = MOVE.replace('rollcall-server_', 'rollcall_').replaceAll(
    /(?<=^(?:rm|systemctl) .*)rollcall/gm,
    'rollcall-agent',
  )
  const machine = site.on('workstation')
  await machine.run(`cd /mnt/1\n${move}`)
  expect(await machine.property('rollcall-agent', 'FragmentPath')).toMatch(PACKAGE_UNIT)
  await site.untilWorks('rollcall instances infra.machine | grep workstation')
  expect(await site.untilWorks('rollcall doctor --ignore etcd')).toContain('No risks found')
})

test('a member whose etcd is deleted does not take the included one, and says what to do', async () => {
  await site.on('node3').run('mv /usr/local/bin/etcd .; systemctl restart rollcall')
  expect(await untilProbeSays('has not used the etcd')).toContain(INCLUDED_ETCD)
})

test('the option of the guide selects the included etcd, which waits for the repair of 3.5', async () => {
  const option = upgradeBlock('From npm to the package', 'yaml')
  await site
    .on('node3')
    .run(`echo '${option}' >> /etc/rollcall/rollcall.yaml; systemctl restart rollcall`)
  expect(await untilProbeSays('outdated list of members')).toContain(`${INCLUDED_ETCD} is etcd 3.6`)
})
