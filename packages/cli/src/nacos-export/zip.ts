/**
 * Reads a zip archive in memory. No file is written, so its paths are only names.
 *
 * @module
 */

import { isUtf8 } from 'node:buffer'
import { buffer } from 'node:stream/consumers'
import { crc32 } from 'node:zlib'
import { fromBufferPromise, getFileNameLowLevel, type Entry, type ZipFile } from 'yauzl'
import { invalidArgument, RegistryError } from '@rollcall/protocol'
import { allOf } from '../io/input-file.ts'

const ENTRIES_MAX = 50_000
const UNPACKED_MAX_BYTES = 256 * 1_024 * 1_024
const UTF8_FLAG = 0x800
const UNICODE_PATH_FIELD = 0x70_75
/** The upper four bits of the attributes are the type of a file on Unix. */
const LINK_TYPE = 0xa

export interface ZippedFile {
  /** With slashes, and without empty segments. */
  readonly path: string
  /** The unpacked size. `read` never returns more bytes than this. */
  readonly sizeBytes: number
  readonly isLink: boolean
  readonly read: () => Promise<Buffer>
}

/**
 * Lists the files without unpacking them. `name` names the archive at the start of error messages.
 */
export async function filesIn(bytes: Uint8Array, name: string): Promise<ZippedFile[]> {
  const whole = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  const damaged = ({ message }: Error): never => {
    throw invalidArgument(
      `${name} is a damaged or incomplete zip archive (${message.replace(/\. .*|\.$/s, '')}). Export or copy it again.`,
    )
  }
  const zip = await fromBufferPromise(whole, { decodeStrings: false }).catch(damaged)
  demandAtMost(name, { what: 'entries', limit: ENTRIES_MAX, actual: zip.entryCount })
  const entries = await allOf(zip.eachEntry()).catch(damaged)
  const actual = entries.reduce((sum, { uncompressedSize }) => sum + uncompressedSize, 0)
  demandAtMost(name, { what: 'unpacked bytes', limit: UNPACKED_MAX_BYTES, actual })
  return entries.flatMap((entry) => {
    const given = nameOf(entry).replaceAll('\\', '/')
    if (given.endsWith('/')) return []
    if (!entry.canDecodeFileData()) {
      const fault = entry.isEncrypted() ? 'a password' : 'a compression other than Deflate'
      throw invalidArgument(`${name} uses ${fault}. Pack it again without that.`)
    }
    const segments = given.split('/').filter((segment) => segment !== '' && segment !== '.')
    return {
      path: segments.join('/'),
      sizeBytes: entry.uncompressedSize,
      isLink: entry.externalFileAttributes >>> 28 === LINK_TYPE,
      read: () => contentOf(zip, entry).catch(damaged),
    }
  })
}

/** The stream fails as soon as it exceeds the declared size. */
async function contentOf(zip: ZipFile, entry: Entry): Promise<Buffer> {
  const content = await buffer(await zip.openReadStreamPromise(entry))
  if (crc32(content) !== entry.crc32) throw new Error('a file has a wrong checksum')
  return content
}

/**
 * Decodes a file name. macOS writes UTF-8 without setting the UTF-8 flag, and Chinese Windows
 * writes GBK.
 */
function nameOf({ fileNameRaw, extraFields }: Entry): string {
  const isUnicode = isUtf8(fileNameRaw) || extraFields.some(({ id }) => id === UNICODE_PATH_FIELD)
  return isUnicode
    ? getFileNameLowLevel(UTF8_FLAG, fileNameRaw, extraFields, false)
    : new TextDecoder('gbk').decode(fileNameRaw)
}

function demandAtMost(
  name: string,
  details: { readonly what: string; readonly limit: number; readonly actual: number },
): void {
  const { what, limit, actual } = details
  if (actual <= limit) return
  const message = `${name} has ${actual} ${what}, and the limit is ${limit}. Export the configurations in parts.`
  throw new RegistryError('limit_exceeded', message, { details })
}
