/**
 * One node on loopback, with the certificates and the access file that `rollcall init` writes.
 *
 * @module
 */

import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { freePort } from '@rollcall/runtime/testing'
import { parse } from 'yaml'
import { COMMAND, runCliJson, startCli } from '../support/run-cli.ts'
import { run } from './programs.ts'

type Entries = Readonly<Record<string, unknown>>

export interface AccessEntries {
  readonly principals?: Entries
  readonly policies?: Entries
}

export interface SecuredNode extends AsyncDisposable {
  /** As `HOST:PORT`. */
  readonly address: string
  /** The file with the authority of its certificate. */
  readonly ca: string
  /** Runs a command with `--json` as the operator. */
  rollcall<Answer>(...args: string[]): Promise<Answer>
}

/** Lets the clients of Sentinel on this machine send their heartbeats. */
const APPS: AccessEntries = {
  principals: { apps: { networks: ['127.0.0.1'], policies: ['apps'] } },
  policies: { apps: [{ area: 'services', prefix: '', env: 'infra.sentinel', may: 'write' }] },
}

export async function startSecuredNode(
  folder: string,
  { access = {}, args = [] }: { access?: AccessEntries; args?: readonly string[] } = {},
): Promise<SecuredNode> {
  const path = (name: string) => join(folder, 'cluster', name)
  const nodes = '127.0.0.1:7070,127.0.0.1:7072,127.0.0.1:7074'
  await run([process.execPath, COMMAND, 'init', '--nodes', nodes, path('')])
  const file = path('config/access.yaml')
  const written = parse(await readFile(file, 'utf8')) as AccessEntries
  const principals = { ...written.principals, ...APPS.principals, ...access.principals }
  const policies = { ...written.policies, ...APPS.policies, ...access.policies }
  await writeFile(file, JSON.stringify({ principals, policies }))
  const [address, ca] = [`127.0.0.1:${await freePort()}`, path('config/ca.crt')]
  const tls = ['--tls-cert', path('config/tls.crt'), '--tls-key', path('config/tls.key')]
  const own = ['--http', address, '--data', path('data'), '--access', file, '--tls-client-ca', ca]
  const child = startCli(['server', ...own, ...tls, ...args], {})
  try {
    await child.line('where it listens', (line) => line.startsWith('listening on ') || undefined)
  } catch (error) {
    await child.kill9()
    throw error
  }
  const env = {
    ROLLCALL_SERVER: `https://${address}`,
    ROLLCALL_CA: ca,
    ROLLCALL_TOKEN_FILE: path('admin.token'),
  }
  return {
    address,
    ca,
    rollcall: <Answer>(...words: string[]) => runCliJson<Answer>(words, env),
    [Symbol.asyncDispose]: () => child.kill9(),
  }
}
