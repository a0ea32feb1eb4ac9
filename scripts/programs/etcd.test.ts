import { dirname, relative } from 'node:path'
import { expect, test } from 'vitest'
import { etcdPath, findEtcdUnderTest } from './etcd.mjs'
import { fakeMachine } from './testing/fake-machine.ts'

function setUp() {
  const machine = fakeMachine()
  return {
    machine,
    install: (path: string, version: string) => machine.install(path, `etcd Version: ${version}`),
    found: () => findEtcdUnderTest(machine)?.version,
  }
}

test('the variable comes before the PATH, and the PATH before the downloads', () => {
  const { machine, install, found } = setUp()
  expect(found()).toBeUndefined()
  install(etcdPath('3.4', machine), '3.4.23')
  expect(found()).toBe('3.4.23')
  install(etcdPath('3.5', machine), '3.5.16')
  expect(found()).toBe('3.5.16')
  install('sbin/etcd', '3.4.0')
  expect(found()).toBe('3.4.0')
  const path = install('opt/my-etcd', '3.7.5')
  machine.env['ROLLCALL_ETCD_BIN'] = relative(process.cwd(), path)
  expect(findEtcdUnderTest(machine)).toEqual({ path, version: '3.7.5' })
})

test('no other etcd replaces the one that the variable names', () => {
  const { machine, install, found } = setUp()
  install('bin/etcd', '3.6.4')
  machine.env['ROLLCALL_ETCD_BIN'] = install('opt/etcd', '3.3.25')
  expect(found()).toBeUndefined()
})

test('like a node, it skips an old etcd, and takes an untested etcd only if there is no other', () => {
  const { machine, install, found } = setUp()
  install('bin/etcd', '3.3.25')
  expect(found()).toBeUndefined()
  install('sbin/etcd', '3.10.0')
  expect(found()).toBe('3.10.0')
  install(etcdPath('3.5', machine), '3.5.16')
  expect(found()).toBe('3.5.16')
})

test('ignores a relative folder of the PATH', () => {
  const { machine, install, found } = setUp()
  machine.env['PATH'] = relative(process.cwd(), dirname(install('bin/etcd', '3.6.4')))
  expect(found()).toBeUndefined()
})
