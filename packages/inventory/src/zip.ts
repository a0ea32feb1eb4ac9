/**
 * Reads a zip archive in memory. No file is written, so its paths are only names.
 *
 * @module
 */

import {
  ERR_INVALID_CRC32,
  Uint8ArrayReader,
  ZipReader,
  type Entry,
} from '@zip.js/zip.js/lib/zip-core-custom.js'
import { invalidArgument, isRegistryError, RegistryError } from '@rollcall/protocol'

const ENTRIES_MAX = 50_000
const UNPACKED_MAX_BYTES = 256 * 1_024 * 1_024
/** The compression methods Store and Deflate. */
const METHODS: readonly number[] = [0, 8]
/** The upper four bits of the attributes are the type of a file on Unix. */
const LINK_TYPE = 0xa

export interface ZippedFile {
  /** With slashes, and without empty segments. */
  readonly path: string
  /** The unpacked size. `read` never returns more bytes than this. */
  readonly sizeBytes: number
  readonly isLink: boolean
  readonly read: () => Promise<Uint8Array>
}

/**
 * Lists the files without unpacking them. `name` names the archive at the start of error messages,
 * and `advice` says what to do if the archive is too large.
 */
export async function filesIn(
  bytes: Uint8Array,
  name: string,
  advice: string,
): Promise<ZippedFile[]> {
  const damaged = (error: Error): never => {
    if (isRegistryError(error)) throw error
    const cause =
      error.message === ERR_INVALID_CRC32
        ? 'a file has a wrong checksum'
        : error.message.toLowerCase()
    throw invalidArgument(
      `${name} is a damaged or incomplete zip archive (${cause}). Export or copy it again.`,
    )
  }
  const entries = await entriesOf(bytes, name, advice).catch(damaged)
  const actual = entries.reduce((sum, { uncompressedSize }) => sum + uncompressedSize, 0)
  demandAtMost(name, { what: 'unpacked bytes', limit: UNPACKED_MAX_BYTES, actual }, advice)
  return entries.flatMap((entry) => {
    const given = entry.filename.replaceAll('\\', '/')
    if (entry.directory || given.endsWith('/')) return []
    if (entry.encrypted || !METHODS.includes(entry.compressionMethod)) {
      const fault = entry.encrypted ? 'a password' : 'a compression other than Deflate'
      throw invalidArgument(`${name} uses ${fault}. Pack it again without that.`)
    }
    const segments = given.split('/').filter((segment) => segment !== '' && segment !== '.')
    return {
      path: segments.join('/'),
      sizeBytes: entry.uncompressedSize,
      isLink: entry.externalFileAttributes >>> 28 === LINK_TYPE,
      read: async () => new Uint8Array(await entry.arrayBuffer().catch(damaged)),
    }
  })
}

async function entriesOf(bytes: Uint8Array, name: string, advice: string): Promise<Entry[]> {
  const zip = new ZipReader(new Uint8ArrayReader(bytes), {
    checkCrc32: true,
    decodeText: nameOf,
    // The stricter modes protect programs that write the files to a disk.
    strictness: 'tolerant',
    useWebWorkers: false,
  })
  const entries: Entry[] = []
  let actual = 0
  const onprogress = (_: number, total: number): void => {
    actual = total
  }
  for await (const entry of zip.getEntriesGenerator({ onprogress })) {
    demandAtMost(name, { what: 'entries', limit: ENTRIES_MAX, actual }, advice)
    entries.push(entry)
  }
  return entries
}

/**
 * Decodes a file name. macOS writes UTF-8 without setting the UTF-8 flag, and Chinese Windows
 * writes GBK.
 */
function nameOf(bytes: Uint8Array): string {
  return new TextDecoder(isUtf8(bytes) ? 'utf-8' : 'gbk').decode(bytes)
}

export function isUtf8(bytes: Uint8Array): boolean {
  try {
    new TextDecoder('utf-8', { fatal: true }).decode(bytes)
    return true
  } catch {
    return false
  }
}

/** Throws `limit_exceeded` for a file that is too large. */
export function demandAtMost(
  name: string,
  details: { readonly what: string; readonly limit: number; readonly actual: number },
  advice: string,
): void {
  const { what, limit, actual } = details
  if (actual <= limit) return
  const message = `${name} has ${actual} ${what}, and the limit is ${limit}. ${advice}`
  throw new RegistryError('limit_exceeded', message, { details })
}
