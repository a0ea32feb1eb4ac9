import { describe, expect, test } from 'vitest'
import { durationMsOf } from './durations.ts'
import { BodyFields, jsonIn } from './fields.ts'

describe('a duration', () => {
  test.each([
    ['0', 0],
    ['120000ms', 120_000],
    ['1m30s', 90_000],
    ['1.1s', 1_100],
    ['.5h', 1_800_000],
    ['1ns', 1],
  ])('%s is %d ms', (text, ms) => {
    expect(durationMsOf('wait', text)).toBe(ms)
  })

  test.each(['', '5', '-1s', '1d', '1s ', 's', `${'9'.repeat(30)}h`])('%j is refused', (text) => {
    expect(() => durationMsOf('wait', text)).toThrow('wait must be a duration')
  })
})

describe('a body', () => {
  const fieldsOf = (json: string) => new BodyFields(jsonIn(Buffer.from(json)))

  test('has keys in any case, and null for what is not set', () => {
    const fields = fieldsOf('{"name":"a","lock_delay":2e9,"Args":null,"META":{"Key":"b"}}')
    const read = [fields.text('Name'), fields.durationMs('LockDelay'), fields.textMap('Meta')]
    expect(read).toEqual(['a', 2_000, { Key: 'b' }])
    expect(() => fields.refuseUnread()).not.toThrow()
  })

  test('is refused with the name of a wrong or unknown field', () => {
    const [check] = fieldsOf('{"checks":[{"ttl":true,"__proto__":1}]}').objects('Checks') ?? []
    expect(() => check?.durationMs('TTL')).toThrow('Checks[0].TTL must be a duration')
    expect(() => check?.refuseUnread()).toThrow('unknown field "Checks[0].__proto__"')
    expect(() => fieldsOf('{"Port":"80"}').integer('Port')).toThrow('Port must be a whole number')
    expect(() => fieldsOf('[]')).toThrow('The body must be an object')
    expect(() => fieldsOf('{')).toThrow('not JSON')
  })
})
