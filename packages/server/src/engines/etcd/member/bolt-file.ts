/**
 * Reads small buckets from an etcd database. The database is a bbolt file: a B+tree of pages whose
 * root contains the buckets. The reader takes no lock and reads only the pages that it needs.
 *
 * @module
 */

import { open, type FileHandle } from 'node:fs/promises'
import { invariant, isSystemError } from '@rollcall/runtime'

const MAGIC = 0xed0cdaed
/** Offsets in a page. Its elements follow the header. */
const PAGE = { flags: 8, count: 10, overflow: 12, elements: 16 }
/** Offsets in the first two pages (the meta pages), which commits write alternately. */
const META = { magic: 16, pageBytes: 24, root: 32, commit: 64, checksum: 72, end: 80 }
const BRANCH = 1
const LEAF = 2
const ELEMENT_BYTES = 16
/**
 * The size of a bucket's header, which starts with the id of its root page. If that id is 0, the
 * bucket's only page follows inline.
 */
const BUCKET_BYTES = 16
/** Limits how much is read from a damaged file, whose pages may form a cycle. */
const READ_MAX_BYTES = 4 * 1_024 ** 2

type Entry = readonly [key: string, value: Buffer]
export type Bucket = ReadonlyMap<string, Buffer>

/** Returns the buckets in the order of their names, or undefined if the file is missing or damaged. */
export async function readBuckets(
  path: string,
  names: readonly string[],
): Promise<readonly Bucket[] | undefined> {
  let file: FileHandle | undefined
  try {
    file = await open(path)
    return await new BoltFile(file).buckets(names)
  } catch (error) {
    // A buffer throws a RangeError for an offset beyond its end.
    if (error instanceof RangeError || isSystemError(error)) return undefined
    throw error
  } finally {
    await file?.close()
  }
}

/** Overwrites a value with zeros, in a file that no process uses. Returns false if it is not found. */
export function zeroValue(path: string, bucket: string, key: string): Promise<boolean> {
  return overwrite(path, async (bolt) => (await bolt.buckets([bucket]))[0]?.get(key)?.fill(0))
}

/**
 * Empties a bucket, in a file that no process uses. etcd finds the pages that become unused when it
 * opens the file. Returns false if the bucket is not found.
 */
export function emptyBucket(path: string, bucket: string): Promise<boolean> {
  return overwrite(path, async (bolt) => {
    const page = await bolt.rootOf(bucket)
    page?.writeUInt16LE(LEAF, PAGE.flags)
    page?.writeUInt16LE(0, PAGE.count)
    return page
  })
}

/** `change` reads a part of the file, and returns that part with its new content. */
async function overwrite(
  path: string,
  change: (bolt: BoltFile) => Promise<Buffer | undefined>,
): Promise<boolean> {
  const file = await open(path, 'r+')
  try {
    const bolt = new BoltFile(file)
    const part = await change(bolt)
    if (part) await file.write(part, 0, part.length, bolt.positionOf(part))
    return part !== undefined
  } catch (error) {
    if (error instanceof RangeError) return false
    throw error
  } finally {
    await file.close()
  }
}

class BoltFile {
  readonly #file: FileHandle
  /** The position in the file from which each buffer was read. */
  readonly #positions = new WeakMap<ArrayBufferLike, number>()
  #pageBytes = 0
  #readBytes = 0

  constructor(file: FileHandle) {
    this.#file = file
  }

  async buckets(names: readonly string[]): Promise<readonly Bucket[]> {
    const root = new Map(await this.#entries(await this.#root()))
    return await Promise.all(names.map((name) => this.#bucket(root.get(name))))
  }

  /** Returns the root page of a bucket, or undefined if there is no such bucket. */
  async rootOf(name: string): Promise<Buffer | undefined> {
    const header = new Map(await this.#entries(await this.#root())).get(name)
    return header && (await this.#rootIn(header))
  }

  /** Returns the position in the file of a value or a page. */
  positionOf({ buffer, byteOffset }: Buffer): number {
    const position = this.#positions.get(buffer)
    invariant(position !== undefined, 'a value is a part of a page that was read')
    return position + byteOffset
  }

  /** The root page of the last complete commit. */
  async #root(): Promise<Buffer> {
    const first = await this.#read(0, META.end)
    this.#pageBytes = first.readUInt32LE(META.pageBytes)
    const [meta] = [first, await this.#read(this.#pageBytes, META.end)]
      .filter(isComplete)
      .sort((left, right) => numberAt(right, META.commit) - numberAt(left, META.commit))
    if (!meta) throw new RangeError('The file has no complete commit.')
    return await this.#page(numberAt(meta, META.root))
  }

  async #bucket(header: Buffer | undefined): Promise<Bucket> {
    return new Map(header && (await this.#entries(await this.#rootIn(header))))
  }

  async #rootIn(header: Buffer): Promise<Buffer> {
    const root = numberAt(header, 0)
    return root === 0 ? header.subarray(BUCKET_BYTES) : await this.#page(root)
  }

  async #entries(page: Buffer): Promise<readonly Entry[]> {
    const flags = page.readUInt16LE(PAGE.flags)
    if (flags !== LEAF && flags !== BRANCH) throw new RangeError('The page is not in a tree.')
    const entries: Entry[] = []
    for (let at = 0; at < page.readUInt16LE(PAGE.count); at += 1) {
      const element = page.subarray(PAGE.elements + at * ELEMENT_BYTES)
      if (flags === LEAF) entries.push(entryOf(element))
      else entries.push(...(await this.#entries(await this.#page(numberAt(element, 8)))))
    }
    return entries
  }

  async #page(id: number): Promise<Buffer> {
    const position = id * this.#pageBytes
    const header = await this.#read(position, PAGE.elements)
    return await this.#read(position, (1 + header.readUInt32LE(PAGE.overflow)) * this.#pageBytes)
  }

  async #read(position: number, bytes: number): Promise<Buffer> {
    this.#readBytes += bytes
    if (this.#readBytes > READ_MAX_BYTES) throw new RangeError('The buckets are too large.')
    const { buffer, bytesRead } = await this.#file.read(Buffer.alloc(bytes), { position })
    this.#positions.set(buffer.buffer, position)
    return buffer.subarray(0, bytesRead)
  }
}

/** An element of a leaf has four numbers: flags, the offset of its key, and two lengths. */
function entryOf(element: Buffer): Entry {
  const keyAt = element.readUInt32LE(4)
  const valueAt = keyAt + element.readUInt32LE(8)
  const value = element.subarray(valueAt, valueAt + element.readUInt32LE(12))
  return [element.toString('utf8', keyAt, valueAt), value]
}

/** The checksum is FNV-1a with 64 bits. */
function isComplete(meta: Buffer): boolean {
  let hash = 0xcbf29ce484222325n
  for (const byte of meta.subarray(META.magic, META.checksum)) {
    hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n)
  }
  return meta.readUInt32LE(META.magic) === MAGIC && meta.readBigUInt64LE(META.checksum) === hash
}

function numberAt(bytes: Buffer, offset: number): number {
  return Number(bytes.readBigUInt64LE(offset))
}
