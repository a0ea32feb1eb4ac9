/**
 * The last keys and the discovery document of an issuer on disk, for a start while it is down.
 *
 * @module
 */

import { mkdir, readFile, rename, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { RegistryError } from '@rollcall/protocol'
import { isSystemError, Serial, tryJson } from '@rollcall/runtime'
import { digestOf, type Issuer } from '../../security/index.ts'
import type { DiscoveryDocument } from './discovery.ts'
import { keySetOf, type KeySet } from './key-set.ts'

export interface PublishedKeys {
  readonly keys: KeySet
  readonly metadata: DiscoveryDocument | undefined
}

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
        await writeFile(`${this.#path}.new`, text, { mode: 0o600, flush: true })
        await rename(`${this.#path}.new`, this.#path)
        this.#onDisk = text
        this.problem = undefined
      } catch (error) {
        if (!isSystemError(error)) throw error
        this.problem = `Cannot write ${this.#path} (${error.code}); check the disk, or a restart needs the issuer.`
      }
    })
  }
}
