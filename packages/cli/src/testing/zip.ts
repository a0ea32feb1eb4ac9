/**
 * Writes zip archives, also with the oddities of other programs.
 *
 * @module
 */

import { crc32, deflateRawSync } from 'node:zlib'

export interface ZipEntry {
  readonly name: string | Buffer
  readonly content?: string | Buffer
  /** Default: those of Java, which means UTF-8, and sizes only after the data. */
  readonly flags?: number
  /** 0 stores the content. Default: 8, Deflate. */
  readonly method?: number
  /** Replace the true values. */
  readonly sizeBytes?: number
  readonly checksum?: number
  readonly unixMode?: number
}

export function zipOf(entries: readonly ZipEntry[]): Buffer {
  const files: Buffer[] = []
  const directory: Buffer[] = []
  let offset = 0
  for (const { name, content = '', flags = 0x808, method = 8, ...odd } of entries) {
    const [path, plain] = [Buffer.from(name), Buffer.from(content)]
    const data = method === 8 ? deflateRawSync(plain) : plain
    const start = words(2, [20, flags, method, 0, 0])
    const sizes = words(4, [
      odd.checksum ?? crc32(plain),
      data.length,
      odd.sizeBytes ?? plain.length,
    ])
    const named = words(2, [path.length, 0])
    const [before, after] = flags & 8 ? [[Buffer.alloc(12)], [sizes]] : [[sizes], []]
    const file = Buffer.concat([signature(3, 4), start, ...before, named, path, data, ...after])
    const attributes = words(2, [0, 0, 0, 0, odd.unixMode ?? 0])
    directory.push(signature(1, 2), words(2, [20]), start, sizes, named, attributes)
    directory.push(words(4, [offset]), path)
    files.push(file)
    offset += file.length
  }
  const listed = Buffer.concat(directory)
  const counts = words(2, [0, 0, entries.length, entries.length])
  const end = [signature(5, 6), counts, words(4, [listed.length, offset]), words(2, [0])]
  return Buffer.concat([...files, listed, ...end])
}

function signature(...kind: readonly number[]): Buffer {
  return Buffer.from([0x50, 0x4b, ...kind])
}

function words(width: 2 | 4, values: readonly number[]): Buffer {
  const bytes = Buffer.alloc(width * values.length)
  values.forEach((value, at) => bytes.writeUIntLE(value, at * width, width))
  return bytes
}
