import { expect, test } from 'vitest'
import { FIELDS } from './fields.ts'
import { loadConfig } from './load-config.ts'
import { sharedOptionsOf } from './shared-options.ts'

function valuesOf(flags: Readonly<Record<string, string>>) {
  const { config } = loadConfig({ flags, env: {}, readFile: () => '', hostname: 'n1' })
  return Object.fromEntries(
    sharedOptionsOf(config).map(({ key, value, agreement }) => [key, `${agreement} ${value}`]),
  )
}

test('compares values, the presence of addresses, and lists in any order', () => {
  expect(valuesOf({ env: 'prod', dns: '127.0.0.1:8600', dnsDomain: 'b,a' })).toMatchObject({
    env: 'must "prod"',
    dns: 'must set',
    nacosGrpc: 'must not set',
    nacosUpdatesExpire: 'must false',
    dnsDomain: 'must ["a","b"]',
    dnsTtl: 'should 0',
    'limits.instancesMax': 'must 2000000',
  })
})

test('omits the options that each node has for itself, or that another check verifies', () => {
  const keys = Object.keys(valuesOf({}))
  expect(
    ['id', 'http', 'data', 'zone', 'clusterSecret'].filter((key) => keys.includes(key)),
  ).toEqual([])
})

test('contains no secret', () => {
  const secrets = {
    token: 'hush-1',
    clusterSecret: 'hush-2',
    oldClusterSecret: 'hush-3',
    sentinelQuery: 'http://u:hush-4@h',
  }
  expect(JSON.stringify(valuesOf(secrets))).not.toContain('hush')
  const compared = FIELDS.filter(
    ({ secret, agreement }) => secret && ['must', 'should'].includes(agreement),
  )
  expect(compared.filter(({ comparesPresence }) => !comparesPresence)).toEqual([])
})
