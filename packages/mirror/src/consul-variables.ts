/**
 * Reads the `CONSUL_*` environment variables that the `consul` command uses to reach its agent.
 *
 * @module
 */

import { readdir, stat } from 'node:fs/promises'
import { join } from 'node:path'
import type { ServerCheck } from '@rollcall/client/http'
import { certificateBlocks, invalidArgument } from '@rollcall/protocol'
import { setIn, type Environment } from '@rollcall/runtime'
import { orUnreadable, readInputFile } from '@rollcall/runtime/user-files'

const CA_FILES_MAX = 2_000
const CA_FILE_MAX_BYTES = 4 * 1_024 * 1_024

/** Adds the scheme to an address such as `CONSUL_HTTP_ADDR`, which may lack it. */
export function withScheme(address: string, env: Environment): string {
  if (!/^[^/@]+:\d+$/.test(address)) return address
  return `${(booleanIn(env, 'CONSUL_HTTP_SSL') ?? false) ? 'https' : 'http'}://${address}`
}

export function serverCheckIn(env: Environment): ServerCheck {
  // As in Consul, the name may have a port.
  const name = setIn(env, 'CONSUL_TLS_SERVER_NAME')?.replace(/^(?:\[(.*)\]|([^:]*)):\d+$/, '$1$2')
  return { name, isSkipped: booleanIn(env, 'CONSUL_HTTP_SSL_VERIFY') === false }
}

/**
 * Returns the CA certificates as a path or as PEM text. As in Consul, `CONSUL_CACERT` takes
 * precedence over `CONSUL_CAPATH`.
 */
export async function authoritiesIn(env: Environment): Promise<string | undefined> {
  const file = setIn(env, 'CONSUL_CACERT')
  const folder = setIn(env, 'CONSUL_CAPATH')
  return file ?? (folder && (await certificatesBelow(folder)))
}

async function certificatesBelow(folder: string): Promise<string> {
  const names = await orUnreadable(folder, () => readdir(folder, { recursive: true }))
  if (names.length > CA_FILES_MAX) {
    throw invalidArgument(`The folder of CONSUL_CAPATH has more than ${CA_FILES_MAX} files.`)
  }
  // Such folders have links to their own files, and links that lead nowhere.
  const certificates = new Set<string>()
  for (const path of names.map((name) => join(folder, name))) {
    const stats = await stat(path).catch(() => undefined)
    if (!stats?.isFile() || stats.size > CA_FILE_MAX_BYTES) continue
    const text = new TextDecoder().decode(await readInputFile(path, CA_FILE_MAX_BYTES))
    for (const pem of certificateBlocks(text)) certificates.add(pem)
  }
  if (certificates.size > 0) return [...certificates].join('\n')
  throw invalidArgument(`The folder "${folder}" of CONSUL_CAPATH has no certificate in PEM format.`)
}

/** Parses a boolean variable, with the spellings that Consul accepts. */
function booleanIn(env: Environment, name: string): boolean | undefined {
  const text = setIn(env, name)
  if (text === undefined) return undefined
  if (/^(1|t|true|0|f|false)$/i.test(text)) return /^[1t]/i.test(text)
  throw invalidArgument(`${name} must be true or false.`)
}
