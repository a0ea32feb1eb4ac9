/**
 * Operations on the content of a member that run before any node can use the member: moving in the
 * catalog of a node that ran alone, recovering, and saving a catalog that the node gives up.
 *
 * @module
 */

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { invalidArgument, type RegistryError } from '@rollcall/protocol'
import type { Surroundings } from '@rollcall/runtime'
import { replaceFile } from '@rollcall/runtime/replace-file'
import { lastingContent, writeBackup } from '../../catalog/index.ts'
import type { Config } from '../../config/index.ts'
import { moveCatalog, openEtcdEngine, recoverCatalog } from '../../engines/etcd/index.ts'
import { openLmdbEngine } from '../../engines/lmdb/index.ts'
import type { ClusterRecord, RecordFile } from './records.ts'

export interface MemberContentOptions extends Surroundings {
  readonly config: Pick<Config, 'id' | 'etcdPrefix'>
  /** The data folder of the node. */
  readonly folder: string
  readonly cluster: RecordFile<ClusterRecord>
}

/** In each method, `url` is the private endpoint of the member. See `Prepare`. */
export class MemberContent {
  readonly #options: MemberContentOptions
  /** The folder of the catalog from the time before the node had a cluster. */
  readonly #oldFolder: string
  #hasOldContent = false

  constructor(options: MemberContentOptions) {
    this.#options = options
    this.#oldFolder = join(options.folder, 'catalog')
  }

  /** Whether the node has a catalog from the time when it ran alone, which has not moved yet. */
  get hasOwnCatalog(): boolean {
    return this.#hasOldContent && this.#mayHaveOwn
  }

  async open(): Promise<void> {
    if (!this.#mayHaveOwn) return
    await using engine = await this.#openOld()
    this.#hasOldContent = (await engine.range({ prefix: '', limit: 1 })).entries.length > 0
  }

  /** The error for a node that would lose its own catalog by joining. */
  ownCatalogRefusal(): RegistryError {
    return invalidArgument(
      `This node has a catalog of its own, which would not be part of the cluster. To keep its content, start the node without --join and --raft, and run "rollcall kv export" and "rollcall backup"; "rollcall kv import" and "rollcall restore --ns" add their keys and namespaces to the cluster later. Then move the folder "${this.#oldFolder}" out of the data folder, and start the node again.`,
    )
  }

  async moveOwn(url: string): Promise<void> {
    if (this.#mayHaveOwn) await moveCatalog({ ...this.#at(url), openOld: () => this.#openOld() })
  }

  /**
   * Recovers the catalog. Returns the time of this recovery, which is always later than `lastMs`,
   * the time of the previous recovery.
   */
  async recover(url: string, lastMs: number): Promise<number> {
    const recoveredAtMs = Math.max(this.#options.clock.wallMs(), lastMs + 1)
    await recoverCatalog({ ...this.#at(url), recoveredAtMs })
    return recoveredAtMs
  }

  /** Writes a backup of the member into a file. */
  async save(url: string, file: string): Promise<void> {
    const { clock } = this.#options
    await using engine = await openEtcdEngine({ ...this.#at(url), access: { endpoints: [url] } })
    await using snapshot = await engine.snapshot()
    const chunks = writeBackup(snapshot, { clock, createdMs: clock.wallMs() })
    await replaceFile(file, chunks, { temporaryPath: join(this.#options.folder, 'backup.new') })
  }

  /** Once a node is in a cluster, its old catalog has moved there, or was empty. */
  get #mayHaveOwn(): boolean {
    return !this.#options.cluster.value && existsSync(this.#oldFolder)
  }

  #openOld(): ReturnType<typeof openLmdbEngine> {
    const { clock, random, log } = this.#options
    return openLmdbEngine({ folder: this.#oldFolder, clock, random, log })
  }

  #at(url: string): Omit<Parameters<typeof moveCatalog>[0], 'openOld'> {
    const { config, clock, random, log } = this.#options
    const place = { url, prefix: config.etcdPrefix, node: config.id }
    return { ...place, select: lastingContent, clock, random, log }
  }
}
