import { dirname } from 'node:path'
import { expect, test } from 'vitest'
import { etcdPath } from '../programs/etcd.mjs'
import { nodeOf } from '../programs/node-versions.mjs'
import { fakeMachine } from '../programs/testing/fake-machine.ts'
import { exactVersions, launchOn, MAIN_VERSIONS } from './versions.ts'

test('the versions of a step replace the programs of the machine', () => {
  const machine = fakeMachine()
  machine.env['ROLLCALL_ETCD_BIN'] = '/opt/etcd'
  const { program, env } = launchOn(MAIN_VERSIONS, machine)
  expect(program).toBe(nodeOf('node-26', machine))
  expect(env).toEqual({
    PATH: `${dirname(program)}:${machine.env['PATH']}`,
    ROLLCALL_ETCD_BIN: etcdPath('3.6', machine),
  })
})

test('the exact versions are those that the programs print, and none may be missing', () => {
  const machine = fakeMachine()
  const upgrade = { node: 'node-26', etcd: ['3.6', '3.7'] } as const
  machine.install(etcdPath('3.6', machine), 'etcd Version: 3.6.1')
  expect(exactVersions(MAIN_VERSIONS, machine)).toBeUndefined()
  machine.install(nodeOf('node-26', machine), 'v26.1.0')
  expect(exactVersions(MAIN_VERSIONS, machine)).toBe('Node 26.1.0, etcd 3.6.1')
  expect(exactVersions(upgrade, machine)).toBeUndefined()
  machine.install(etcdPath('3.7', machine), 'etcd Version: 3.7.2')
  expect(exactVersions(upgrade, machine)).toBe('Node 26.1.0, etcd 3.6.1 > 3.7.2')
})
