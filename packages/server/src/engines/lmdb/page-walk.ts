/**
 * Checks the pages of an LMDB file without using LMDB, because LMDB crashes the process on an
 * invalid page. Every page that can be reached from a root must exist, have the right number and
 * kind, and contain its nodes. Values are not checked.
 *
 * The layout is that of the data format that `file-check.ts` requires (`mdb.c` of lmdb-js 3.5).
 *
 * @module
 */

import { readSync } from 'node:fs'
import { pause, type Clock } from '@rollcall/runtime'

/** Offsets and flags in a page. */
const PAGE = { header: 24, number: 0, flags: 18, lower: 20, overflowPages: 20 }
const IS_BRANCH = 0x01
const IS_LEAF = 0x02
const IS_OVERFLOW = 0x04
const NODE = { header: 8, flags: 4, keySize: 6 }
const HAS_OVERFLOW = 0x01
const IS_TABLE = 0x02
const OVERFLOW_POINTER_BYTES = 24
/** The record of a table contains its root. */
const TABLE = { bytes: 48, root: 40 }
const NO_PAGE = 0xffff_ffff_ffff_ffffn
const SLICE = 1_000

export interface PageFile {
  readonly fd: number
  readonly pageSize: number
  readonly sizeBytes: number
}

/** Whether all pages that can be reached from these roots are valid. */
export async function isWhole(
  file: PageFile,
  roots: readonly bigint[],
  io: Clock,
): Promise<boolean> {
  const walk = new Walk(file)
  for (const root of roots) walk.add(root)
  for (let visited = 1; walk.hasMore; visited += 1) {
    if (!walk.visitNext()) return false
    if (visited % SLICE === 0) await pause(io, 0)
  }
  return true
}

class Walk {
  readonly #file: PageFile
  readonly #page: Buffer
  readonly #waiting: number[] = []
  readonly #pages: number
  #visited = 0

  constructor(file: PageFile) {
    this.#file = file
    this.#page = Buffer.alloc(file.pageSize)
    this.#pages = Math.floor(file.sizeBytes / file.pageSize)
  }

  get hasMore(): boolean {
    return this.#waiting.length > 0
  }

  add(root: bigint): void {
    if (root !== NO_PAGE) this.#waiting.push(Number(root))
  }

  /** Checks one page and adds its children. */
  visitNext(): boolean {
    const number = this.#waiting.pop() ?? 0
    this.#visited += 1
    // More visits than pages: the tree contains a cycle.
    if (this.#visited > this.#pages || !this.#read(number)) return false
    const flags = this.#page.readUInt16LE(PAGE.flags)
    const isBranch = (flags & IS_BRANCH) !== 0
    if (isBranch === ((flags & IS_LEAF) !== 0)) return false
    const count = this.#page.readUInt16LE(PAGE.lower) >> 1
    if (PAGE.header + count * 2 > this.#file.pageSize) return false
    for (let index = 0; index < count; index += 1) {
      const at = PAGE.header + this.#page.readUInt16LE(PAGE.header + index * 2)
      if (at + NODE.header > this.#file.pageSize) return false
      if (!(isBranch ? this.#visitBranch(at) : this.#visitLeaf(at))) return false
    }
    return true
  }

  #visitBranch(at: number): boolean {
    // In a branch, the page number replaces the size and the flags.
    this.#waiting.push(this.#page.readUIntLE(at, 6))
    return true
  }

  #visitLeaf(at: number): boolean {
    const flags = this.#page.readUInt16LE(at + NODE.flags)
    const value = at + NODE.header + this.#page.readUInt16LE(at + NODE.keySize)
    const size = this.#page.readUInt32LE(at)
    const stored = (flags & HAS_OVERFLOW) === 0 ? size : OVERFLOW_POINTER_BYTES
    if (value + stored > this.#file.pageSize) return false
    if ((flags & HAS_OVERFLOW) !== 0) return this.#hasOverflow(value, size)
    if ((flags & IS_TABLE) === 0) return true
    if (size < TABLE.bytes) return false
    this.add(this.#page.readBigUInt64LE(value + TABLE.root))
    return true
  }

  /** A large value has its own pages, and only the first of them has a header. */
  #hasOverflow(at: number, size: number): boolean {
    const first = Number(this.#page.readBigUInt64LE(at))
    const pages = Math.ceil((PAGE.header + size) / this.#file.pageSize)
    if (first + pages > this.#pages) return false
    const header = Buffer.alloc(PAGE.header)
    const { fd, pageSize } = this.#file
    if (readSync(fd, header, 0, PAGE.header, first * pageSize) < PAGE.header) return false
    return (
      Number(header.readBigUInt64LE(PAGE.number)) === first &&
      (header.readUInt16LE(PAGE.flags) & IS_OVERFLOW) !== 0 &&
      header.readUInt32LE(PAGE.overflowPages) >= pages
    )
  }

  #read(number: number): boolean {
    const { fd, pageSize } = this.#file
    if (number >= this.#pages) return false
    readSync(fd, this.#page, 0, pageSize, number * pageSize)
    return Number(this.#page.readBigUInt64LE(PAGE.number)) === number
  }
}
