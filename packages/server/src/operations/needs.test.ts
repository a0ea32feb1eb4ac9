import { expect, test } from 'vitest'
import { toOperate, toReadSome, toWrite, toWriteSome } from './needs.ts'

test('the write of a service needs the right for its name in its env', () => {
  const need = { area: 'services', may: 'write', name: 'web', env: 'test' }
  expect(toWrite({ service: 'web', env: 'test' })).toEqual(need)
})

test('a request that names nothing yet needs the right for at least one name', () => {
  expect([toWriteSome('keys'), toReadSome('keys'), toReadSome('keys', 'pay/')]).toEqual([
    { area: 'keys', may: 'write', name: '', below: 'some' },
    { area: 'keys', may: 'read', name: '', below: 'some' },
    { area: 'keys', may: 'read', name: 'pay/', below: 'some' },
  ])
})

test('an operator needs the right for the whole area', () => {
  expect(toOperate('read')).toEqual({ area: 'operator', may: 'read', name: '', below: 'all' })
})
