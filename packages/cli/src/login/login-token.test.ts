import {
  mkdirSync,
  mkdtempSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
  readFileSync,
  symlinkSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { run } from '../testing/run.ts'
import { refusal, standIn } from '../testing/stand-in.ts'
import { LoginFile } from './login-file.ts'

const issuer = { name: 'company', url: 'http://127.0.0.1:1', client: 'ui', audiences: ['rollcall'] }
const login = { issuer, token: 'of-login', renewAtMs: 9e15, endsAtMs: 9e15 }

async function setUp() {
  const home = mkdtempSync(join(tmpdir(), 'rollcall-login-'))
  onTestFinished(() => rmSync(home, { recursive: true }))
  let sent: unknown
  const registry = await standIn(({ headers }) => {
    sent = headers.authorization
    return refusal(401, 'unauthenticated')
  })
  onTestFinished(() => registry[Symbol.asyncDispose]())
  const env = { HOME: home, ROLLCALL_SERVER: registry.url }
  const sentBy = async (line: string, more = {}) => {
    sent = 'no request'
    await run(line.split(' '), { env: { ...env, ...more } })
    return sent
  }
  return { env, url: registry.url, file: LoginFile.of(env) as LoginFile, sentBy }
}

test('a login goes only to its servers, and yields to an explicit token', async () => {
  const { url, file, sentBy } = await setUp()
  await file.locked(() => file.replace([`${url}/`, 'http://127.0.0.1:2'], login))
  expect([file.path, dirname(file.path)].map((path) => statSync(path).mode & 0o777)).toEqual([
    0o600, 0o700,
  ])

  expect(await sentBy('services')).toBe('Bearer of-login')
  expect(await sentBy('mirror eureka http://127.0.0.1:1 --dry-run')).toBe('Bearer of-login')
  expect(await sentBy('services --token own')).toBe('Bearer own')
  expect(await sentBy('services', { ROLLCALL_TOKEN: 'own' })).toBe('Bearer own')
  expect(await sentBy(`services --server ${url},http://127.0.0.1:1`)).toBeUndefined()
  expect(await sentBy(`services --server ${url}/other`)).toBeUndefined()
})

test('a login file behind a link gets the token, and loses it at the logout', async () => {
  const { env, url, file } = await setUp()
  const target = join(env.HOME, 'kept.json')
  mkdirSync(dirname(file.path), { recursive: true })
  symlinkSync(target, file.path)
  await file.locked(() => file.replace([url], login))
  expect(readFileSync(target, 'utf8')).toContain(login.token)
  await file.locked(() => file.replace([url]))
  expect(readFileSync(target, 'utf8')).toBe('[]\n')
})

test('a damaged file and the lock of a killed command stop nothing', async () => {
  const { url, file, sentBy } = await setUp()
  mkdirSync(dirname(file.path), { recursive: true })
  for (const text of ['[{"servers"', '[null,{"servers":[]}]']) {
    writeFileSync(file.path, text)
    expect(await sentBy('services')).toBeUndefined()
  }
  writeFileSync(`${file.path}.lock`, '')
  utimesSync(`${file.path}.lock`, 0, 0)
  await file.locked(() => file.replace([url], login))
  expect(await sentBy('services')).toBe('Bearer of-login')
})

test('an ended login says what to do, and logout removes it although the issuer is down', async () => {
  const { env, url, file, sentBy } = await setUp()
  const ended = { ...login, renewAtMs: 0, endsAtMs: 0 }
  await file.locked(() => file.replace(['http://127.0.0.1:2'], login))
  await file.locked(() => file.replace([url], ended))
  expect((await run(['services'], { env })).err).toEqual([
    'Your login has ended. Run "rollcall login", or "rollcall logout" to continue without a login.',
  ])

  await file.locked(() => file.replace([url], { ...ended, refreshToken: 'r' }))
  expect((await run(['services'], { env })).err.join()).toContain('The issuer "company" at')
  const { code, out, err } = await run(['logout'], { env })
  expect([code, out]).toEqual([0, [`Signed out of ${url}.`]])
  expect(err.join()).toContain('was not revoked')
  expect(await sentBy('services')).toBeUndefined()
  expect(file.find(['http://127.0.0.1:2'])?.token).toBe('of-login')
})
