import { expect, test } from 'vitest'
import { checkOptions } from './check-options.ts'

const known = { names: ['port', 'address', 'metadata', 'ttlMs', 'token', 'zone'] }

test('accepts known options', () => {
  checkOptions('register()', { port: 1, ttlMs: undefined }, known)
})

test.each([
  ['prot', 'port'],
  ['Port', 'port'],
  ['adress', 'address'],
  ['metaData', 'metadata'],
  ['ttl', 'ttlMs'],
  ['zoen', 'zone'],
])('suggests for "%s" the option "%s"', (name, meant) => {
  const check = () => {
    checkOptions('register()', { [name]: 1 }, known)
  }
  expect(check).toThrow(`register() has no option "${name}". Did you mean "${meant}"?`)
})

test('lists all options for a name without a similar one', () => {
  const check = () => {
    checkOptions('register()', { healthCheck: true }, known)
  }
  expect(check).toThrow('It has: port, address, metadata, ttlMs, token, zone.')
})
