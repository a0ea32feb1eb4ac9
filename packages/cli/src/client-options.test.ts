import { expect, test } from 'vitest'
import { registrySettings } from './client-options.ts'
import { run } from './testing/run.ts'
import { standIn } from './testing/stand-in.ts'

test('by default it connects to the local registry, without a token, env or zone', () => {
  expect(registrySettings({}, {})).toEqual({
    servers: ['http://127.0.0.1:7070'],
    token: undefined,
    env: undefined,
    zone: undefined,
  })
})

test('flags take precedence over the environment, and empty variables count as unset', () => {
  const env = {
    ROLLCALL_SERVER: 'http://a, http://b,',
    ROLLCALL_TOKEN: 't',
    ROLLCALL_ENV: 'prod',
    ROLLCALL_ZONE: '',
  }
  expect(registrySettings({}, env)).toEqual({
    servers: ['http://a', 'http://b'],
    token: 't',
    env: 'prod',
    zone: undefined,
  })
  expect(registrySettings({ server: 'http://c', env: 'test' }, env)).toMatchObject({
    servers: ['http://c'],
    env: 'test',
    token: 't',
  })
})

test('an option for the token overrides both variables, and a token that hides its file is named', async () => {
  const env = { ROLLCALL_TOKEN: 't', ROLLCALL_TOKEN_FILE: '/no/file' }
  expect(registrySettings({ tokenFile: 'f' }, env)).toMatchObject({
    token: undefined,
    tokenFile: 'f',
  })
  await using registry = await standIn(() => ({ status: 200, body: { services: [], next: null } }))
  const { err } = await run(['services', '--server', registry.url], { env })
  expect(err[0]).toContain('ROLLCALL_TOKEN_FILE has no effect, since ROLLCALL_TOKEN is set.')
  expect(registry.seen[0]?.headers.authorization).toBe('Bearer t')
})

test('sends the settings of the environment to the registry', async () => {
  await using registry = await standIn(() => ({ status: 200, body: { services: [], next: null } }))
  const env = {
    ROLLCALL_SERVER: registry.url,
    ROLLCALL_TOKEN: 'secret',
    ROLLCALL_ENV: 'prod',
    ROLLCALL_JSON: '1',
  }

  const { code, out } = await run(['services'], { env })

  expect({ code, out }).toEqual({ code: 0, out: ['{"services":[]}'] })
  expect(registry.seen[0]?.headers.authorization).toBe('Bearer secret')
  expect(registry.seen[0]?.query['env']).toBe('prod')
})

test('fails if a response takes longer than --timeout', async () => {
  await using registry = await standIn(() => () => {})
  const { code, err } = await run(['services', '--server', registry.url, '--timeout', '50ms'])
  expect(code).toBe(1)
  expect(err).toHaveLength(1)
})

test('validates the timeout of the environment like the flag', async () => {
  const { code, err } = await run(['services'], { env: { ROLLCALL_TIMEOUT: 'soon' } })
  expect(code).toBe(2)
  expect(err[0]).toMatch(/^ROLLCALL_TIMEOUT must be a duration/)
})

test('names the server that it cannot reach', async () => {
  await using registry = await standIn(() => ({ status: 200 }))
  const { url } = registry
  await registry[Symbol.asyncDispose]()

  const { code, err } = await run(['services', '--server', url])

  expect(code).toBe(1)
  expect(err).toEqual([expect.stringContaining(url)])
})
