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
  ['tailscale_authkey', 'x', true],
  ['mysql_rootpw', 'x', true],
  ['dbpass', 'x', true],
  ['slack_webhook_url', 'x', true],
  ['SLACKWEBHOOK', 'x', true],
  ['slack_webhooks', 'x', true],
  ['authtoken', 'x', true],
  ['tokenizer', 'x', false],
  ['use_letsencrypt', 'x', false],
  ['use_oauth', 'x', false],
  ['github_oauth', 'x', true],
  ['mongoauth', 'x', true],
  ['consul_encrypt', 'x', true],
  ['redis_auth', 'x', true],
  ['grafana_api_keys', 'x', true],
  ['snmp_community', 'x', true],
  ['jdbc', 'jdbc:mysql://h/db?user=a&password=x', true],
  ['args', 'sshpass -p x', true],
  ['0', 'DB_PASSWORD=x', true],
  ['0', { name: 'DB_PASSWORD', value: 'x' }, true],
  ['0', { name: 'DB_HOST', value: 'x' }, false],
  ['ssh_public_key', 'x', false],
  ['key_size', 'x', false],
  ['repository', 'https://git@example.org:8443/a', false],
])('%s=%j is left out: %s', (name, value, isOmitted) => {
  const omitted = new Set<string>()

  const kept = withoutSecrets({ outer: { [name]: value } }, omitted)

  expect(kept).toEqual({ outer: isOmitted ? {} : { [name]: value } })
  expect(omitted.has(name)).toBe(isOmitted)
})

test('names at most 30 variables', () => {
  const names = (length: number) => new Set(Array.from({ length }, (_, at) => `v${at + 1}`))
  expect(omissionNote(names(30))).toMatch(/"v30"\.$/)
  expect(omissionNote(names(31))).toMatch(/"v30" and more\.$/)
})
