/**
 * The LMDB file, which contains five tables. LMDB's own thread performs each list of writes in one
 * transaction, while the event loop continues. Only a disk problem can make a write fail.
 *
 * @module
 */

import { open, type Database, type RootDatabase } from 'lmdb'
import { encodeJson } from '../../catalog/engine/json-value.ts'
import { decodeOwner, isAlive, thisProcess, type Owner } from './owner.ts'
import { decodeState, type StoredState } from './state.ts'

export type Table = Database<Buffer, Buffer>

/** A put, or a removal if the value is undefined. */
export interface StoreWrite {
  readonly table: Table
  readonly key: Buffer
  readonly value: Buffer | undefined
}

/** A stable state of the file, unaffected by later writes. */
export type ReadTransaction = ReturnType<Table['useReadTransaction']>

const BINARY = { encoding: 'binary', keyEncoding: 'binary' } as const
/**
 * Like `BINARY`, but reads into Node's buffer pool. By default the driver allocates a buffer for
 * each key and value, and during a garbage collection each allocation makes V8 perform a collection
 * step.
 */
const POOLED = {
  keyEncoder: {
    writeKey: (key: Buffer, target: Buffer, start: number): number =>
      start + key.copy(target, start),
    readKey: pooledCopy,
  },
  encoder: {
    encode: (value: Buffer): Buffer => value,
    decode: (source: Buffer, size: number): Buffer => pooledCopy(source, 0, size),
  },
}
const STATE = Buffer.from('state')
const OWNER = Buffer.from('owner')
const PROBE = Buffer.from('probe')
/** Two pages for the state of the file, and one for the root of its tables. */
const META_PAGES = 3
export interface FreeSpace {
  /** Pages that LMDB can reuse. */
  readonly insideBytes: number
  /** The end of the file, which LMDB has not used yet. */
  readonly unusedBytes: number
}

/** The library does not declare the fields of its statistics. */
interface TreeStats {
  readonly pageSize: number
  readonly treeBranchPageCount: number
  readonly treeLeafPageCount: number
  readonly overflowPages: number
}

interface EnvironmentStats {
  readonly lastPageNumber: number
  readonly free: TreeStats
}

/** The error of a failed commit contains the reason in another promise. */
interface CommitFailure extends Error {
  readonly commitError?: Promise<never>
}

export class Store {
  readonly kv: Table
  /** The `kv` table with pooled buffers, for the range reads of snapshots. */
  readonly pooledKv: Pick<Table, 'getRange'>
  readonly leases: Table
  readonly leased: Table
  readonly log: Table
  readonly #meta: Table
  readonly #root: RootDatabase<Buffer, Buffer>

  private constructor(root: RootDatabase<Buffer, Buffer>) {
    this.#root = root
    this.kv = root.openDB({ name: 'kv', ...BINARY })
    this.pooledKv = root.openDB({ name: 'kv', ...POOLED })
    this.leases = root.openDB({ name: 'leases', ...BINARY })
    this.leased = root.openDB({ name: 'leased', ...BINARY })
    this.log = root.openDB({ name: 'log', ...BINARY })
    this.#meta = root.openDB({ name: 'meta', ...BINARY })
  }

  /**
   * Opens the file in a folder that was checked before. Throws the errors of LMDB. Returns
   * undefined and changes nothing if it contains other data.
   */
  static open(folder: string, { isNew }: { readonly isNew: boolean }): Store | undefined {
    const options = {
      path: folder,
      noSubdir: false,
      // Batching by event-loop turn creates extra promises whose rejections nothing handles.
      eventTurnBatching: false,
      permissionsMode: 0o600,
      ...BINARY,
    }
    const root = open<Buffer, Buffer>(options)
    // An interrupted start leaves no tables, or all of them without a state.
    const isOurs = isNew || isEmpty(root) || hasTable(root, 'meta')
    if (isOurs) return new Store(root)
    void root.close()
    return undefined
  }

  /** Performs all writes in one transaction, or none. Resolves when they are on disk. */
  async write(writes: readonly StoreWrite[]): Promise<void> {
    try {
      const committed = this.#root.batch(() => {
        for (const { table, key, value } of writes) {
          if (value) void table.put(key, value)
          else void table.remove(key)
        }
      })
      await committed
      await this.#root.flushed
    } catch (error) {
      throw await causeOfCommitFailure(error)
    }
  }

  /**
   * Reads the state record. Returns undefined for a new file, and `unreadable` if the record is
   * invalid.
   */
  state(): StoredState | 'unreadable' | undefined {
    const bytes = this.#meta.getBinary(STATE)
    return bytes && (decodeState(bytes) ?? 'unreadable')
  }

  putState(state: StoredState): StoreWrite {
    return { table: this.#meta, key: STATE, value: encodeJson(state) }
  }

  /** A write without an effect, which shows whether the disk is writable. */
  probe(): StoreWrite {
    return { table: this.#meta, key: PROBE, value: Buffer.alloc(1) }
  }

  /** The space in a data file of this size that no table uses. */
  freeSpace(fileBytes: number): FreeSpace {
    const { lastPageNumber, free } = this.#root.getStats() as EnvironmentStats
    const tables = [this.kv, this.leases, this.leased, this.log, this.#meta]
    const trees = [free, ...tables.map((table) => table.getStats() as TreeStats)]
    let used = META_PAGES
    for (const { treeBranchPageCount, treeLeafPageCount, overflowPages } of trees) {
      used += treeBranchPageCount + treeLeafPageCount + overflowPages
    }
    const pages = lastPageNumber + 1
    return {
      insideBytes: (pages - used) * free.pageSize,
      unusedBytes: Math.max(0, fileBytes - pages * free.pageSize),
    }
  }

  /**
   * Makes this process the owner, in one transaction. Returns the current owner if its process
   * still runs.
   */
  takeOwnership(): Owner | undefined {
    return this.#meta.transactionSync(() => {
      const holder = this.livingOwner()
      if (!holder) this.#meta.putSync(OWNER, encodeJson(thisProcess()))
      return holder
    })
  }

  /** Returns the owner if its process still runs. */
  livingOwner(): Owner | undefined {
    const bytes = this.#meta.getBinary(OWNER)
    const holder = bytes && decodeOwner(bytes)
    return holder && isAlive(holder) ? holder : undefined
  }

  /** Removes the owner. */
  giveUpOwnership(): StoreWrite {
    return { table: this.#meta, key: OWNER, value: undefined }
  }

  /**
   * Removes readers whose process has crashed, because they prevent old pages from being reused.
   */
  forgetDeadReaders(): void {
    this.#root.readerCheck()
  }

  /** Waits for running writes. */
  async close(): Promise<void> {
    await this.#root.close()
  }
}

function isEmpty(root: RootDatabase<Buffer, Buffer>): boolean {
  const { entryCount } = root.getStats() as { readonly entryCount: number }
  return entryCount === 0
}

function hasTable(root: RootDatabase<Buffer, Buffer>, name: string): boolean {
  const options = { name, create: false, ...BINARY }
  // The types do not declare that this returns undefined for a missing table.
  return (root.openDB(options) as unknown) !== undefined
}

function pooledCopy(source: Buffer, start: number, end: number): Buffer {
  const copy = Buffer.allocUnsafe(end - start)
  // The driver changes the `length` of its buffers, on which `copy` relies.
  copy.set(new Uint8Array(source.buffer, source.byteOffset + start, end - start))
  return copy
}

async function causeOfCommitFailure(failure: unknown): Promise<unknown> {
  try {
    await (failure as CommitFailure).commitError
    return failure
  } catch (reason) {
    return reason
  }
}
