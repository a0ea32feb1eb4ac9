/**
 * What an issuer publishes: its keys in JWKS format, and its discovery document.
 *
 * @module
 */

import { mkdir, readFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { invalidArgument, RegistryError } from '@rollcall/protocol'
import { isSystemError, Serial, tryJson } from '@rollcall/runtime'
import { replaceFile } from '@rollcall/runtime/replace-file'
import type { JWK } from 'jose'
import { digestOf, type Issuer, type SignIn } from '../../security/index.ts'

export type KeySet = readonly JWK[]
export type DiscoveryDocument = NonNullable<SignIn['metadata']>

export interface PublishedKeys {
  readonly keys: KeySet
  readonly metadata: DiscoveryDocument | undefined
}

const KEYS_MAX = 256
const ASYMMETRIC: ReadonlySet<unknown> = new Set(['RSA', 'EC', 'OKP'])

/**
 * Extracts the keys from a JWKS document, or throws `invalid_argument`. An empty set is refused,
 * because it is more likely a fault than an intent to refuse everybody.
 */
export function keySetOf(document: unknown, source: string): KeySet {
  const listed = (document as { readonly keys?: unknown } | null | undefined)?.keys
  const keys = (Array.isArray(listed) ? (listed as (JWK | null)[]) : []).filter((key): key is JWK =>
    ASYMMETRIC.has(key?.kty),
  )
  if (keys.length === 0)
    throw invalidArgument(`${source} is not a JWKS with a key of the type RSA, EC or OKP.`)
  if (keys.length > KEYS_MAX) throw invalidArgument(`${source} has more than ${KEYS_MAX} keys.`)
  if (keys.some(({ d }) => d !== undefined))
    throw invalidArgument(`${source} has a private key; publish only the public ones.`)
  return keys
}

/** Returns the ids of the keys that a later set lacks or has replaced. */
export function withdrawnIds(earlier: KeySet, later: KeySet): Set<string | undefined> {
  const kept = new Set(later.map((key) => JSON.stringify(key)))
  return new Set(earlier.filter((key) => !kept.has(JSON.stringify(key))).map(({ kid }) => kid))
}

/**
 * A copy of an issuer's keys in the data folder, which lets a node start while the issuer is down.
 */
export class KeptKeys {
  /** Why the last write has failed. */
  problem: string | undefined
  readonly #path: string
  readonly #writes = new Serial()
  #onDisk = ''

  /**
   * The name of the file depends on `url` and `keys`, so an issuer with other values never gets
   * these keys.
   */
  constructor(folder: string, { url, keys }: Issuer) {
    this.#path = join(folder, 'issuers', `${digestOf([url, keys]).slice(0, 32)}.json`)
  }

  /** Returns undefined for a missing or damaged file, which the next write replaces. */
  async read(): Promise<PublishedKeys | undefined> {
    try {
      this.#onDisk = await readFile(this.#path, 'utf8')
      const stored = tryJson(this.#onDisk) as Partial<PublishedKeys> | undefined
      return { keys: keySetOf(stored, this.#path), metadata: stored?.metadata }
    } catch (error) {
      if (isSystemError(error) || error instanceof RegistryError) return undefined
      throw error
    }
  }

  write(published: PublishedKeys): Promise<void> {
    return this.#writes.run(async () => {
      const text = JSON.stringify(published)
      if (text === this.#onDisk) return
      try {
        await mkdir(dirname(this.#path), { recursive: true, mode: 0o700 })
        await replaceFile(this.#path, text)
        this.#onDisk = text
        this.problem = undefined
      } catch (error) {
        if (!isSystemError(error)) throw error
        this.problem = `Cannot write ${this.#path} (${error.code}); check the disk. Without this file, the node must reach the issuer after a restart to get its keys.`
      }
    })
  }
}
