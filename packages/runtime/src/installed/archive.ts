/**
 * Reads the archive of a release, which `scripts/bundle/archive.mjs` writes. It has the length of its
 * index in four bytes, the index in JSON, and then the deflated files.
 *
 * @module
 */

import { fstatSync, readSync, statSync } from 'node:fs'

/** An open archive, as data that can be sent to another thread. */
export interface Archive {
  /** The `file:` URL at which it was opened. The paths of its files are relative to this URL. */
  readonly url: string
  readonly fd: number
}

/** For each path, the offset of the file after the index, and its deflated length. */
type Index = Readonly<Record<string, readonly [number, number]>>

const HEADER_BYTES = 4

/** Whether the open file has been deleted or moved, or another file has taken its place. */
export function isReplaced({ url, fd }: Archive): boolean {
  try {
    return statSync(new URL(url), { bigint: true }).ino !== fstatSync(fd, { bigint: true }).ino
  } catch {
    return true
  }
}

/** Returns the file that was installed at a `file:` URL, or undefined if the archive lacks it. */
export function readArchived(archive: Archive, url: string): Buffer | undefined {
  const folder = new URL('.', archive.url).href
  if (!url.startsWith(folder)) return undefined
  const path = url.slice(folder.length)
  const indexBytes = bytesAt(archive, 0, HEADER_BYTES).readUInt32LE()
  const index = JSON.parse(bytesAt(archive, HEADER_BYTES, indexBytes).toString()) as Index
  const place = Object.hasOwn(index, path) ? index[path] : undefined
  if (!place) return undefined
  const [offset, length] = place
  const deflated = bytesAt(archive, HEADER_BYTES + indexBytes + offset, length)
  // Every command loads this module, and few need zlib.
  return process.getBuiltinModule('node:zlib').inflateRawSync(deflated)
}

function bytesAt({ fd }: Archive, position: number, length: number): Buffer {
  const bytes = Buffer.alloc(length)
  readSync(fd, bytes, { position })
  return bytes
}
