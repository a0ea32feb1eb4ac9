/**
 * A real Keycloak from Maven Central. It listens on loopback, keeps its data in memory, and looks for
 * no cluster.
 *
 * @module
 */

import { randomUUID } from 'node:crypto'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { Child, freePort, until } from '@rollcall/runtime/testing'
import { cachedFolder } from '../../../../scripts/programs/cached-folder.ts'
import { run } from '../programs.ts'

export interface Keycloak extends AsyncDisposable {
  readonly url: string
  /** Calls `METHOD PATH` below `/admin/realms` as an administrator. */
  admin<Answer = undefined>(line: string, body?: object): Promise<Answer>
}

const VERSION = '26.4.7'
const ARCHIVE = `https://repo.maven.apache.org/maven2/org/keycloak/keycloak-quarkus-dist/${VERSION}/keycloak-quarkus-dist-${VERSION}.tar.gz`
const READY_WITHIN_MS = 400_000

export async function startKeycloak(): Promise<Keycloak> {
  const [port, password] = [await freePort(), randomUUID()]
  const url = `http://127.0.0.1:${port}`
  const settings = {
    // By default, it listens on all interfaces, and looks for other members.
    'http-host': '127.0.0.1',
    cache: 'local',
    'http-enabled': true,
    'http-port': port,
    hostname: url,
    'bootstrap-admin-username': 'admin',
    'bootstrap-admin-password': password,
  }
  const options = Object.entries(settings).map(([name, value]) => `--${name}=${value}`)
  const program = join(await install(), 'bin/kc.sh')
  const child = new Child({ program, args: ['start', '--optimized', ...options] })
  // The script passes this signal on to Java, which would outlive a `kill -9`.
  const stop = async () => {
    await child.stop('SIGTERM')
  }
  try {
    const isReady = async () => child.hasEnded || adminToken(url, password)
    await until('Keycloak is ready', isReady, { withinMs: READY_WITHIN_MS })
    if (child.hasEnded) throw new Error(`Keycloak has ended:\n${child.output}`)
  } catch (error) {
    await stop()
    throw error
  }
  const admin = async <Answer>(line: string, body?: object) => {
    const [method = '', path = ''] = line.split(' ')
    const authorization = `Bearer ${await adminToken(url, password)}`
    const response = await fetch(`${url}/admin/realms${path}`, {
      method,
      headers: { authorization, 'content-type': 'application/json' },
      ...(body && { body: JSON.stringify(body) }),
    })
    const text = await response.text()
    if (!response.ok) throw new Error(`${line} got ${response.status}: ${text}`)
    return (text === '' ? undefined : JSON.parse(text)) as Answer
  }
  return { url, admin, [Symbol.asyncDispose]: stop }
}

function install(): Promise<string> {
  return cachedFolder(`java/keycloak-${VERSION}`, async (folder) => {
    const archive = join(folder, 'keycloak.tar.gz')
    await run(['curl', '-sSf', '--create-dirs', '-o', archive, ARCHIVE])
    await run(['tar', '-xzf', archive, '-C', folder, '--strip-components=1'])
    await rm(archive)
    await run([join(folder, 'bin/kc.sh'), 'build', '--db=dev-mem'])
  })
}

/** Such a token lasts only a minute. */
async function adminToken(url: string, password: string): Promise<string | undefined> {
  const form = { grant_type: 'password', client_id: 'admin-cli', username: 'admin', password }
  const response = await fetch(`${url}/realms/master/protocol/openid-connect/token`, {
    method: 'POST',
    body: new URLSearchParams(form),
  })
  return ((await response.json()) as { access_token?: string }).access_token
}
