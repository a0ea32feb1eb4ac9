import { expect, test } from 'vitest'
import { createAuthority } from '@rollcall/runtime/testing'
import { accessText, withLimits } from '@rollcall/server/testing'
import { openRegistry } from '../../testing/registry.ts'

const RULE = { area: 'services', prefix: 'pay-', env: 'prod', may: 'write' } as const

test('prints the principal and its rules, and the address of a refused client', async () => {
  await using registry = await openRegistry({ access: accessText({ pay: [RULE], idle: [] }) })
  const whoami = (...words: string[]) => registry.run(['whoami', ...words])
  expect((await whoami('--token', 'pay')).out).toEqual([
    'This client is "pay", identified by its token, from 127.0.0.1. Its rules:',
    expect.stringMatching(/^AREA +PREFIX +ENV +MAY +POLICY$/),
    expect.stringMatching(/^services +pay- +prod +write +of-pay$/),
  ])
  expect(JSON.parse((await whoami('--token', 'pay', '--json')).text)).toEqual({
    principal: 'pay',
    by: 'token',
    address: '127.0.0.1',
    env: expect.any(String) as string,
    allRights: false,
    rules: [{ ...RULE, policy: 'of-pay' }],
  })
  expect((await whoami('--token', 'idle')).text).toMatch(/"idle".* It has no rights\.$/)
  expect(await whoami()).toMatchObject({
    code: 1,
    err: [expect.stringMatching(/needs a token.* sees this client at 127\.0\.0\.1\.$/)],
  })
})

test('prints the limits with their use', async () => {
  const rules = [{ area: 'keys', prefix: '', may: 'write' }] as const
  const limits = { pay: { instances: 5, keyBytes: '1KiB' } }
  await using registry = await openRegistry({
    access: withLimits(accessText({ pay: rules }), limits),
  })
  const run = (...words: string[]) => registry.run([...words, '--token', 'pay'])
  await run('kv', 'put', 'a', 'bc')
  expect((await run('whoami')).out.slice(-3).map((line) => line.split(/ {2,}/))).toEqual([
    ['LIMIT', 'USED', 'MAX', 'PRINCIPAL'],
    ['instances', '0', '5', 'pay'],
    ['keyBytes', '3 B', '1.0 KiB', 'pay'],
  ])
  expect(await run('kv', 'put', 'b', 'x'.repeat(1_024))).toMatchObject({
    code: 1,
    err: [expect.stringContaining('"pay" over its limit "keyBytes: 1024"')],
  })
  await run('lease', 'grant', '--ttl', '1m')
  expect((await run('whoami')).out.slice(-2).map((line) => line.split(/ {2,}/))).toEqual([
    ['SHARE', 'USED', 'MAX', 'PRINCIPAL'],
    ['leases', '1', '200000', 'pay'],
  ])
})

test('says that a certificate has not identified the client', async () => {
  await using registry = await openRegistry({ access: accessText({ anonymous: [RULE] }) })
  const { cert, key } = await (await createAuthority()).client('pay')
  const { err } = await registry.run(['whoami'], { env: { ROLLCALL_CLIENT_CERT: cert + key } })
  expect(err.at(-1)).toContain('does not identify this client by its certificate')
})

test('everybody has all rights on a node without a token or an access file', async () => {
  await using registry = await openRegistry()
  expect((await registry.run(['whoami'])).out).toEqual([
    'This client is "anonymous", without credentials, from 127.0.0.1. It has all rights.',
  ])
})
