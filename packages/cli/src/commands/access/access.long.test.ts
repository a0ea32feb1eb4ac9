import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { systemClock } from '@rollcall/runtime'
import * as server from '@rollcall/server'
import { TestIssuer } from '@rollcall/server/testing'
import { openRegistry } from '../../testing/registry.ts'
import { run } from '../../testing/run.ts'

const folder = mkdtempSync(join(tmpdir(), 'rollcall-access-'))
const file = join(folder, 'access.yaml')
afterAll(() => {
  rmSync(folder, { recursive: true })
})

const access = (...words: string[]) => run(['access', ...words], { server })

const TEAM = `principals:
  pay: { networks: [10.1.0.0/16], policies: [pay, reader] }
policies:
  pay:
    - { area: services, prefix: pay-, env: prod, may: write }
    - { area: keys, prefix: pay/, may: write }
    - { area: keys, prefix: pay/root, may: none }
    - { area: namespaces, prefix: bank/pay, may: write }
    - { area: services, prefix: infra., may: none }
`

test.each(['pay', 'team:', '-a'])('a node accepts the token and the entry of %s', async (name) => {
  const { out, err } = await access('token', '--policy', 'reader, agent', '--', name)
  expect(out).toEqual([expect.stringMatching(/^rollcall_[\w-]{43}$/)])
  await using registry = await openRegistry({ access: `principals:\n${err.at(-1)}` })
  const { text } = await registry.run(['whoami', '--token', out.join('')])
  expect(text).toContain(`is "${name}"`)
  expect(text).toMatch(/write +agent\n.*read +reader/)
})

test('each token is new, and is refused to built-in and invalid names', async () => {
  const make = async () => JSON.parse((await access('token', 'pay', '--json')).text) as object
  const first = await make()
  expect(first).toMatchObject({ entry: expect.stringMatching(/^pay: .*policies: \[pay\] }$/) })
  expect(await make()).not.toEqual(first)
  for (const name of ['root', 'anonymous', 'a b']) {
    expect(await access('token', name)).toMatchObject({ code: 2, out: [] })
  }
})

test('check prints problems with their lines, and tells them from a missing file', async () => {
  writeFileSync(file, TEAM.replace('pay-,', 'pay-*,').replace('may: none', 'may: deny'))
  expect(await access('check', file)).toMatchObject({
    code: 1,
    out: [
      expect.stringContaining('access.yaml:5: a prefix has no wildcard'),
      expect.stringContaining('access.yaml:7: "may" must be'),
      `A node would reject ${file}.`,
    ],
  })
  expect((await access('check', join(folder, 'none'))).code).toBe(2)
})

test('check gives hints for a valid file', async () => {
  writeFileSync(file, TEAM)
  expect(await access('check', file)).toMatchObject({ code: 0, out: [`${file} is valid.`] })
  writeFileSync(
    file,
    `principals:
  idle: { certificate: idle }
  lost: { policies: [reader] }
  world: { networks: [0.0.0.0/0], policies: [agent] }
  anonymous: { policies: [reader] }
policies: { old: [] }`,
  )
  const { code, text } = await access('check', file, '--json')
  const hints = [
    /"idle" may do nothing/,
    /No caller can authenticate as "lost"/,
    /write as "world"/,
    /"old"/,
  ]
  expect([code, JSON.parse(text)]).toEqual([
    0,
    { valid: true, problems: [], hints: hints.map((hint): unknown => expect.stringMatching(hint)) },
  ])
})

test.each([
  ['pay write services pay-api --env prod', 0, "prefix: 'pay-', env: prod, may: write }"],
  ['pay write services pay-api', 1, 'in env "default".\nThis rule of the policy "reader"'],
  ['pay read services infra.machine', 1, "'infra.'"],
  ['pay read services infra.discovery', 0, '"reader"'],
  ['pay read keys pay/root/a', 1, "prefix: 'pay/root', may: none }"],
  ['pay write keys pay/', 0, 'may write the key "pay/"'],
  ['pay write keys pay/ --prefix', 1, "'pay/root'"],
  ['pay read keys', 1, 'may not read every key.'],
  ['pay write namespaces /bank/pay/db', 0, "'bank/pay'"],
  ['pay write namespaces bank/payroll', 1, '"reader"'],
  ['pay read operator', 1, 'No rule'],
  ['pay read metrics --json', 0, '"rule":{"policy":"reader","area":"metrics"'],
  ['anonymous read services a', 1, 'No rule'],
  ['root write operator', 0, 'all rights'],
  ['pai read keys a', 2, 'use one of pay.'],
  ['pay read metrics a', 2, 'has no names'],
])('explain %s', async (line, expected, part) => {
  writeFileSync(file, TEAM)
  const { code, text, err } = await access('explain', file, ...line.split(' '))
  expect([code, text + err.join('')]).toEqual([expected, expect.stringContaining(part)])
})

test('a token gets a name and a date, and is listed with its last use', async () => {
  const make = async (...words: string[]) =>
    JSON.parse((await access('token', ...words, '--json')).text) as Record<string, string>
  const ci = await make('pay', '--policy', 'reader', '--name', 'ci', '--expires', '2130-06-30')
  const ops = await make('ops', '--policy', 'operator')
  // More than one page.
  const idle = Array.from(
    { length: 120 },
    (_, at) => `p${at}: { tokens: '${server.hashToken(`${at}`)}' }`,
  )
  const entries = [ci['entry'], ops['entry'], ...idle]
  await using registry = await openRegistry({
    nodes: 3,
    access: `principals:\n  ${entries.join('\n  ')}`,
  })
  const list = (token = ops['token'], ...words: string[]) =>
    registry.run(['access', 'tokens', '--token', `${token}`, ...words])
  const before = await list()
  expect(before.out).toHaveLength(123)
  expect(before.out.at(-1)).toMatch(/^pay +ci +\w{6} +2130-06-30 +unknown/)
  expect(before.err.join()).toContain('The node n3 is not reachable. Its uses may be missing.')

  for (const id of ['n2', 'n3']) registry.t.cluster.removeMember(id)
  expect((await list()).text).toMatch(/2130-06-30 +not since 2023-/)
  expect((await list(ci['token'])).err.join()).toContain('area: operator')
  const { text: identity } = await registry.run(['whoami', '--token', `${ci['token']}`])
  expect(identity).toContain('The token expires at 2130-06-30T00:00:00Z.')
  registry.t.clock.bendWall(Date.parse('2130-06-30') - registry.t.clock.wallMs())
  expect((await list(ci['token'])).err.join()).toContain('The token "ci" of "pay" expired')
  expect(await list(ops['token'], '--principal', 'pay')).toMatchObject({
    code: 0,
    err: [],
    out: [
      expect.stringMatching(/LAST REFUSAL$/),
      expect.stringMatching(/\(expired\) +2023-\S+ +127.0.0.1 +n1 +2130-06-30T\S+ from 127.0.0.1$/),
    ],
  })
  const { text } = await list(ops['token'], '--json')
  expect(text).not.toContain(ci['hash']?.slice(7, 14))
  expect((await list(ops['token'], '--principal', 'pey')).code).toBe(2)
})

test('--expires takes a duration, and refuses the past', async () => {
  const { err } = await access('token', 'pay', '--expires', '90d')
  const date = /expires: (\S+) /.exec(err.join())?.[1] ?? ''
  expect((Date.parse(date) - systemClock.wallMs()) / 86_400_000).toBeCloseTo(90, 1)
  for (const wrong of ['90', '2020-01-01', '2130-02-30', '999999999999d']) {
    expect(await access('token', 'pay', '--expires', wrong)).toMatchObject({ code: 2, out: [] })
  }
})

test('explain, check and whoami cover the tokens of an issuer', async () => {
  await using idp = await TestIssuer.start()
  const text = `issuers: { idp: { url: '${idp.url}', audience: rollcall } }
${TEAM.replace('networks: [10.1.0.0/16]', 'claims: [{ issuer: idp, groups: pay }]')}`
  writeFileSync(file, text)
  const explain = (who: string) => access('explain', file, who, 'write', 'keys', 'pay/a')
  const token = await idp.sign({ sub: 'u-1', email: 'a@example.org', groups: ['pay'] })
  const tokenFile = join(folder, 'jwt')
  writeFileSync(tokenFile, `${token}\n`)
  expect(await explain(`@${tokenFile}`)).toMatchObject({
    code: 0,
    out: [
      'The subject "u-1@idp" (a@example.org) has the rights of "pay".',
      '"pay" may write the key "pay/a".',
      expect.stringContaining('policy "pay" decides'),
    ],
  })
  // Windows PowerShell redirects output in this encoding.
  writeFileSync(tokenFile, `\uFEFF${token}\r\n`, 'utf16le')
  expect((await explain(`@${tokenFile}`)).code).toBe(0)
  expect((await explain('pay')).out.at(-1)).toContain('{ issuer: idp, groups: pay }')
  expect(await explain('{"issuer": "idp", "groups": ["hr"]}')).toMatchObject({
    code: 1,
    out: [expect.stringContaining('matches no principal')],
  })
  const unverified = '{"issuer": "idp", "email": "a@example.org", "email_verified": false}'
  expect((await explain(unverified)).out[0]).toContain('"email" is ignored')
  expect((await explain('{issuer}')).code).toBe(2)
  writeFileSync(tokenFile, await idp.sign({ sub: 'u-1', aud: 'shop' }))
  expect(await explain(`@${tokenFile}`)).toMatchObject({
    code: 1,
    out: [expect.stringContaining('has the audience "shop"')],
  })
  writeFileSync(file, text.replace(', groups: pay', ''))
  expect((await access('check', file)).out[0]).toContain('Everyone who gets a token')

  await using registry = await openRegistry({ access: text })
  expect((await registry.run(['whoami', '--token', token])).text).toMatch(
    /"u-1@idp" \(a@example.org\)[^]*is "pay"/,
  )
})
