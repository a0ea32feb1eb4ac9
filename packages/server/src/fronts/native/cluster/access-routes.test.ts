import { expect, test } from 'vitest'
import { parseAccessFile } from '../../../security/index.ts'
import { memoryAudit, setUpApp } from '../../../testing/index.ts'
import { TestIssuer } from '../../../testing/security/issuer.ts'

test('everybody can read the issuers that have a client, and no others', async () => {
  await using issuer = await TestIssuer.start()
  const people = { url: issuer.url, client: 'ui', scope: 'openid roles' }
  const pods = { url: `${issuer.url}/pods`, audience: 'rollcall' }
  const issuers = { people: { ...people, audience: 'rollcall' }, pods }
  await using t = await setUpApp({ access: JSON.stringify({ issuers, principals: {} }) })

  for (const headers of [{}, { authorization: 'Bearer wrong' }] as Record<string, string>[]) {
    const { body } = await t.ask('GET /registry/v1/sign-in', { headers })
    expect(body['issuers']).toEqual([{ ...people, name: 'people', audiences: ['rollcall'] }])
  }
  const unused = { issuers: { pods: { ...pods, scope: 'openid' } }, principals: {} }
  expect(() => parseAccessFile('a.yaml', JSON.stringify(unused))).toThrow('without "client"')
})

test.each([
  ['{}', {}, true],
  ['{}', { authorization: 'Bearer wrong' }, undefined],
  ['{ anonymous: { policies: [reader] } }', {}, undefined],
  ['{ office: { networks: [127.0.0.0/8], policies: [reader] } }', {}, undefined],
  ['{ office: { networks: [192.0.2.0/24], policies: [reader] } }', {}, true],
])('with the principals %s and %j, needsToken is %s', async (principals, headers, needsToken) => {
  const auditLog = memoryAudit()
  await using t = await setUpApp({ access: `principals: ${principals}`, auditLog })
  const { body } = await t.ask('GET /registry/v1/sign-in', { headers })
  expect([body['needsToken'], auditLog.lines]).toEqual([needsToken, []])
})
