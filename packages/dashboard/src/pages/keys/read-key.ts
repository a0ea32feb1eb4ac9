import type { KvEntry, ReadOptions } from '@rollcall/client/browser'
import { NACOS_PREFIX, type KvHistory } from '@rollcall/protocol'
import { api } from '../../live/connection.ts'

export interface KeyRead {
  /** Undefined if the key does not exist. */
  readonly entry: KvEntry | undefined
  readonly history: KvHistory
  /** The key's flags, which encode the type of a Nacos configuration. Undefined for other keys. */
  readonly flags: string | undefined
}

export async function readKey(key: string, options?: ReadOptions): Promise<KeyRead> {
  const { kv } = api()
  const [entry, history, list] = await Promise.all([
    kv.get(key, options),
    kv.history(key),
    // Only a list response includes flags.
    key.startsWith(NACOS_PREFIX)
      ? kv.list({ ...options, prefix: key, limit: 1, keysOnly: true })
      : undefined,
  ])
  return { entry, history, flags: list?.entries.find((one) => one.key === key)?.flags }
}
