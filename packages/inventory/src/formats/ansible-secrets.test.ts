import { expect, test } from 'vitest'
import { omissionNote, withoutSecrets } from './ansible-secrets.ts'

test.each([
  ['upassword', 'x', true],
  ['mongo_admin_pass', 'x', true],
  ['apiKey', 'x', true],
  ['db.token2', 'x', true],
  ['vault_db', 'x', true],
  ['管理密码', 'x', true],
  ['key', '-----BEGIN OPENSSH PRIVATE KEY-----', true],
  ['cache', 'redis://:x@cache', true],
  ['db_pw', 'x', true],
  ['client_secret', 'x', true],
  ['dsn', 'pg://app:long@db', true],
  ['passive', 'x', false],
  ['copy_admin_key', 'x', false],
  ['repository', 'https://git@example.org:8443/a', false],
])('%s=%s is left out: %s', (name, value, isOmitted) => {
  const omitted = new Set<string>()

  const kept = withoutSecrets({ outer: { [name]: value } }, omitted)

  expect(kept).toEqual({ outer: isOmitted ? {} : { [name]: value } })
  expect(omitted.has(name)).toBe(isOmitted)
})

test('names at most ten variables', () => {
  expect(omissionNote(new Set('abcdefghij'))).toMatch(/"j"\.$/)
  expect(omissionNote(new Set('abcdefghijk'))).toMatch(/"j" and more\.$/)
})
