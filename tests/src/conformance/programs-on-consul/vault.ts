/**
 * A server of Vault that stores its data and its lock in the registry, and registers there.
 *
 * @module
 */

import { until, type Child } from '@rollcall/runtime/testing'
import { findProgram } from '../../../../scripts/programs/conda.ts'
import { REGISTRY, type Site } from './site.ts'

export const VAULT_LOCK = 'vault/core/lock'

/** The answer to the initialization, for all servers. */
export interface VaultKeys {
  readonly keys: readonly string[]
  readonly root_token: string
}

export interface Vault {
  readonly child: Child
  readonly port: number
  readonly keys: VaultKeys
  /** With a body, it writes. Resolves with the JSON of the answer, or with `{}`. */
  call(path: string, body?: object): Promise<Record<string, unknown>>
}

/** Waits until the server is unsealed. Without keys, it initializes the storage. */
export async function startVault(site: Site, port: number, given?: VaultKeys): Promise<Vault> {
  const url = `http://127.0.0.1:${port}`
  const config = await site.file(`vault-${port}.json`, {
    storage: { consul: { address: REGISTRY } },
    listener: { tcp: { address: `127.0.0.1:${port}`, tls_disable: true } },
    api_addr: url,
    disable_mlock: true,
  })
  const command = [(await findProgram('vault')).path, 'server', `-config=${config}`]
  // One of its libraries would start a session bus.
  const child = site.start(command, { DBUS_SESSION_BUS_ADDRESS: 'disabled:' })
  let token = ''
  const call = async <Answer>(path: string, body?: object): Promise<Answer> => {
    const data = body ? ['--data', JSON.stringify(body)] : []
    const options = ['--max-time', '30', '--location-trusted', '--oauth2-bearer', token, ...data]
    return JSON.parse((await site.machine.get(`${url}/v1/${path}`, options)) || '{}') as Answer
  }
  await until('Vault answers', () => site.json(`${url}/v1/sys/seal-status`, ['--fail']))
  const keys =
    given ?? (await call<VaultKeys>('sys/init', { secret_shares: 1, secret_threshold: 1 }))
  token = keys.root_token
  await call('sys/unseal', { key: keys.keys[0] })
  return { child, port, keys, call }
}
