import { present, type ProtectionAction, type Protocol } from '@rollcall/protocol'
import { describe, expect, test } from 'vitest'
import { setUpPlane } from '../../testing/index.ts'
import { completeFacts } from '../record/facts.ts'
import { overrideProtocol } from '../record/override-origin.ts'
import type { Patch } from '../record/record.ts'
import { PersistentRecords } from './persistent.ts'
import { liftOwnOverride } from './overrides.ts'

const KEY = { env: 'default', zone: 'z1', service: 'web', id: 'a' }

function setUp({ isDisabled = false } = {}) {
  const it = setUpPlane()
  if (isDisabled) {
    const request = { addresses: ['http://10.0.0.1:80'], registrant: 'nacos  10.0.0.1' }
    const persistence = { revision: 1, checker: 'home', isDisabled } as const
    const facts = { ...completeFacts(request, 90_000), persistence }
    new PersistentRecords(it.plane.core).write(KEY, { facts, isNew: true, isPatched: false })
  } else it.register()
  return {
    ...it,
    set: (statusOverride: Patch['statusOverride'], protocol?: Protocol) =>
      it.plane.set(KEY, present({ statusOverride, protocol })),
    override() {
      const { record } = it.plane.instance(KEY).instance
      return [record.override?.value ?? null, overrideProtocol(record)]
    },
  }
}

describe('the owner of a drain', () => {
  test('an operator takes over the equal drain of a protocol', () => {
    const it = setUp()
    it.set('out_of_service', 'eureka')
    expect(it.override()).toEqual(['out_of_service', 'eureka'])
    it.set('out_of_service')
    expect(it.override()).toEqual(['out_of_service', undefined])
  })

  test('a protocol does not take over the equal drain of an operator', () => {
    const it = setUp()
    it.set('out_of_service')
    it.set('out_of_service', 'eureka')
    expect(it.override()).toEqual(['out_of_service', undefined])
    expect(it.events()).toEqual(['registered', 'override_set'])
  })

  test('a protocol may set another status, which does not end the drain of an operator', () => {
    const it = setUp()
    it.set('out_of_service')
    it.set('down', 'eureka')
    expect(it.override()).toEqual(['down', undefined])
    liftOwnOverride(it.plane.core, KEY, { protocol: 'eureka' })
    expect(it.override()).toEqual(['out_of_service', undefined])
  })

  test('a protocol first ends its own maintenance, and only then the drain of an operator', () => {
    const it = setUp()
    it.set('out_of_service')
    it.set('out_of_service', 'nacos')
    it.set(null, 'nacos')
    expect(it.override()).toEqual(['out_of_service', undefined])
    expect(it.events()).toEqual(['registered', 'override_set'])
    it.set(null, 'nacos')
    expect(it.override()).toEqual([null, undefined])
  })

  test('a deregistration lifts only the drain of its own protocol', () => {
    const it = setUp()
    const lift = (protocol: Protocol | undefined, key = KEY) =>
      liftOwnOverride(it.plane.core, key, { protocol, principal: 'ops' })
    it.set('out_of_service', 'eureka')
    expect([lift('consul'), lift(undefined), lift('eureka', { ...KEY, id: 'b' })]).not.toContain(
      true,
    )
    expect(it.override()).toEqual(['out_of_service', 'eureka'])
    expect(lift('eureka')).toBe(true)
    expect(it.record()?.override).toMatchObject({ value: null, principal: 'ops' })
  })
})

describe('a checked instance that has registered as disabled', () => {
  test('an undrain by its own protocol enables it', () => {
    const it = setUp({ isDisabled: true })
    it.set('out_of_service', 'nacos')
    it.set(null, 'nacos')
    expect(it.override()).toEqual([null, undefined])
  })

  test.for([
    ['no override', undefined, undefined],
    ['a lifted override', null, 'nacos'],
    ['the drain of an operator', 'out_of_service', undefined],
    ['another override of its protocol', 'down', 'nacos'],
  ] as const)('with %s, the undrain of an operator leaves it disabled', ([, value, protocol]) => {
    const it = setUp({ isDisabled: true })
    it.set(value, protocol)
    it.set(null)
    expect(it.override()).toEqual(['out_of_service', 'nacos'])
  })

  test('an undrain by another protocol is not a change', () => {
    const it = setUp({ isDisabled: true })
    it.set('out_of_service', 'nacos')
    const before = it.events()
    it.set(null, 'consul')
    expect(it.override()).toEqual(['out_of_service', 'nacos'])
    expect(it.events()).toEqual(before)
  })

  test('once it is enabled, another protocol that enables it does not disable it', () => {
    const it = setUp({ isDisabled: true })
    it.set(null, 'nacos')
    it.set(null, 'eureka')
    expect(it.override()).toEqual([null, undefined])
  })

  test('an operator can still set an override', () => {
    const it = setUp({ isDisabled: true })
    it.set('down')
    expect(it.override()).toEqual(['down', undefined])
  })
})

describe('the protection of a service', () => {
  const SERVICE = { env: 'default', service: 'web' }

  test('each request gets a stamp, so that it wins over earlier requests at other nodes', () => {
    const it = setUp()
    const changes = (action: ProtectionAction) => {
      const policies = () =>
        [...it.plane.core.table.services()].flatMap((one) => Array.from(one.entries()))
      const before = policies().map(({ record }) => record)
      it.plane.protect(SERVICE, action)
      return policies().filter(({ record }) => !before.includes(record)).length
    }
    const actions = ['allow', 'forbid', 'forbid', 'allow', 'end', 'end'] as const
    expect(actions.map(changes)).toEqual([1, 1, 1, 1, 1, 1])
  })

  test('an unknown service is refused by name', () => {
    const unknown = { env: 'default', service: 'db' }
    expect(() => setUp().plane.protect(unknown, 'forbid')).toThrow(
      expect.objectContaining({
        code: 'service_not_found',
        message: expect.stringContaining('"db"'),
        details: unknown,
      }),
    )
  })
})
