import { expect, test, vi } from 'vitest'
import { provide, unobtainable } from './provide.mjs'
import { fakeMachine } from './testing/fake-machine.ts'

const DEBIAN = { ID: 'debian', VERSION_ID: '12' }
const APT = ['apt-get', 'dpkg']
const SHORT_RUN = ['etcd', 'chromium']

function machineWith(commands: readonly string[], osRelease: Record<string, string> = DEBIAN) {
  const machine = fakeMachine(osRelease)
  for (const command of commands) machine.install(`bin/${command}`)
  return machine
}

test.for([DEBIAN, { ID: 'debian' }])('Debian with apt needs no preparation (%o)', (osRelease) => {
  expect(unobtainable([...SHORT_RUN, 'etcd-3.4'], machineWith(APT, osRelease))).toEqual([])
})

test.for([
  ['Debian without apt', [], DEBIAN],
  ['Debian 11', APT, { ID: 'debian', VERSION_ID: '11' }],
  ['Ubuntu', APT, { ID: 'ubuntu', ID_LIKE: 'debian', VERSION_ID: '24.04' }],
] as const)('%s gets advice until the programs are installed', ([, commands, osRelease]) => {
  const machine = machineWith(commands, osRelease)
  expect(unobtainable([...SHORT_RUN, 'etcd'], machine)).toEqual([
    expect.stringMatching(/^etcd is missing.*set ROLLCALL_ETCD_BIN/),
    expect.stringMatching(/^chromium is missing.*set CHROMIUM/),
  ])
  machine.install('bin/etcd', 'etcd Version: 3.6.4')
  machine.install('bin/chromium')
  expect(unobtainable(SHORT_RUN, machine)).toEqual([])
  expect(provide(SHORT_RUN, machine)).toBe(true)
})

test('reports a wrong variable, although a download is possible', () => {
  using printed = vi.spyOn(console, 'error').mockReturnValue()
  const machine = machineWith(APT)
  machine.env['ROLLCALL_ETCD_BIN'] = machine.install('opt/etcd', 'another program')
  expect(provide(['etcd'], machine)).toBe(false)
  expect(printed.mock.calls).toEqual([[expect.stringMatching(/^ROLLCALL_ETCD_BIN is .* unset/)]])
})

test.for([
  ['etcd-3.6', 'go', 'needs Go'],
  ['node-26', 'micromamba', 'needs micromamba'],
] as const)('%s needs %s', ([name, command, advice]) => {
  expect(unobtainable([name], machineWith(APT))).toEqual([expect.stringContaining(advice)])
  expect(unobtainable([name], machineWith([command]))).toEqual([])
})

test('lists the programs for an unknown name', () => {
  expect(unobtainable(['etcd-2'], machineWith([]))).toEqual([
    expect.stringContaining('no program "etcd-2". There are: etcd, chromium, etcd-3.4'),
  ])
})
