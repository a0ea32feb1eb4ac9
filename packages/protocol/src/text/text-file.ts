/**
 * Turns the bytes of a file that a user has saved into text. Every reader of such files uses it.
 *
 * @module
 */

import { invalidArgument } from '../errors.ts'
import { betterEncoding, likelyEncodings, type LikelyEncoding } from './likely-encodings.ts'

export interface TextOptions {
  /** The subject that starts an error message, such as `The file "a.csv"`. */
  readonly name: string
  /** A label of the Encoding Standard, such as `windows-1252`. A byte-order mark wins over it. */
  readonly encoding?: string | undefined
  /**
   * The option with which the user can name an encoding, such as `--encoding`. Only with this option
   * does an error quote samples of the file, so omit it for files with secrets.
   */
  readonly option?: string | undefined
  /**
   * Keeps the line ends, for a format whose values may contain them. By default, each becomes `\n`.
   */
  readonly keepsLineEnds?: boolean | undefined
  /**
   * Removes the format's comments, in which invalid bytes are harmless. Must keep the line ends.
   */
  readonly withoutComments?: ((text: string) => string) | undefined
}

/** The byte-order marks, longest first. */
const MARKS: readonly (readonly [string, readonly number[]])[] = [
  ['utf-32', [0xff, 0xfe, 0, 0]],
  ['utf-32', [0, 0, 0xfe, 0xff]],
  ['utf-8', [0xef, 0xbb, 0xbf]],
  ['utf-16le', [0xff, 0xfe]],
  ['utf-16be', [0xfe, 0xff]],
]

const OTHER_FILES: readonly (readonly [string, readonly number[]])[] = [
  ['is a workbook or a ZIP archive. Save the sheet as CSV, or unpack it', [0x50, 0x4b, 3, 4]],
  ['is a workbook. Save the sheet as CSV', [0xd0, 0xcf, 0x11, 0xe0]],
  ['is compressed. Unpack it with gunzip', [0x1f, 0x8b]],
]

const PEM_BLOCK_OR_OTHER = /(-----BEGIN [A-Z\d ]+-----[^-]+-----END )|\uFFFD/g
const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g

/** Returns each certificate of a text as PEM, without checking its content. */
export function certificateBlocks(text: string): string[] {
  return text.match(CERTIFICATE) ?? []
}

/**
 * Decodes a text file, as UTF-8 unless the file or the options indicate another encoding. Never
 * guesses. Throws `invalid_argument` with the line.
 */
export function decodeText(bytes: Uint8Array, options: TextOptions): string {
  const { name } = options
  const other = startOf(bytes, OTHER_FILES)
  if (other !== undefined) throw invalidArgument(`${name} ${other}.`)
  const shown = startOf(bytes, MARKS) ?? unmarkedUtf16(bytes)
  if (shown === 'utf-32') throw invalidArgument(`${name} is in UTF-32. Save it as UTF-8.`)
  const encoding = shown ?? options.encoding ?? 'utf-8'
  const text = decoded(bytes, encoding) ?? damaged(bytes, { ...options, encoding }, shown)
  return options.keepsLineEnds === true ? text : withPlainLineEnds(text)
}

/** Returns a warning if `decodeText` has accepted a file that probably has another encoding. */
export function encodingWarning(
  bytes: Uint8Array,
  { name, encoding = 'utf-8', option }: TextOptions & { readonly option: string },
): string | undefined {
  if (startOf(bytes, MARKS) ?? unmarkedUtf16(bytes)) return undefined
  const better = betterEncoding(bytes, encoding)
  return (
    better &&
    `${name} is read as ${encoding.toUpperCase()}, but seems to have another encoding: ${choiceText(better, option)}.`
  )
}

/** As `decodeText`. Text outside the blocks is a comment, and may have any encoding. */
export function decodePem(bytes: Uint8Array, name: string): string {
  const withoutComments = (text: string): string =>
    text.replaceAll(PEM_BLOCK_OR_OTHER, (_, block: string | undefined) => block ?? '')
  return decodeText(bytes, { name, withoutComments })
}

/** Returns the text if only its comments have invalid bytes, and throws otherwise. */
function damaged(
  bytes: Uint8Array,
  options: TextOptions & { readonly encoding: string },
  shown: string | undefined,
): string {
  const { name, encoding, withoutComments } = options
  let line: number
  if (withoutComments) {
    const text = new TextDecoder(encoding).decode(bytes)
    const lines = withoutComments(withPlainLineEnds(text)).split('\n')
    line = lines.findIndex((one) => one.includes('\uFFFD')) + 1
    if (line === 0) return text
  } else line = lineOfFault(bytes, encoding)
  const option = shown === undefined ? options.option : undefined
  const fault = `${name} is not valid ${encoding.toUpperCase()} in line ${line}.`
  if (option === undefined) {
    throw invalidArgument(
      `${fault} It may have another encoding, such as Windows-1252. Save it as UTF-8.`,
      { line },
    )
  }
  const likely = likelyEncodings(bytes)
  const choices = likely.map((one) => choiceText(one, option)).join('; ')
  throw invalidArgument(
    `${fault} Save it as UTF-8, or choose the encoding whose sample is right: ${choices || `use ${option}`}.`,
    { line, encodings: likely.map((one) => one.encoding) },
  )
}

function choiceText({ encoding, language, sample }: LikelyEncoding, option: string): string {
  return `"${sample}" (${language}) needs ${option} ${encoding}`
}

function withPlainLineEnds(text: string): string {
  return text.replaceAll(/\r\n?/g, '\n')
}

function startOf<Value>(
  bytes: Uint8Array,
  starts: readonly (readonly [Value, readonly number[]])[],
): Value | undefined {
  return starts.find(([, start]) => start.every((byte, at) => bytes[at] === byte))?.[0]
}

/**
 * Detects UTF-16 without a byte-order mark by a zero byte, which other encodings do not contain.
 */
function unmarkedUtf16([first, second]: Uint8Array): string | undefined {
  if (first === undefined || second === undefined || (first === 0) === (second === 0)) {
    return undefined
  }
  return first === 0 ? 'utf-16be' : 'utf-16le'
}

/** Returns undefined for invalid bytes. An incomplete last character is valid if `isPart`. */
function decoded(bytes: Uint8Array, encoding: string, isPart = false): string | undefined {
  let decoder
  try {
    decoder = new TextDecoder(encoding, { fatal: true })
  } catch {
    throw invalidArgument(
      `The encoding "${encoding}" is not known. Use a name such as utf-8, windows-1252 or gbk.`,
    )
  }
  try {
    // Without `stream`, some releases of Node.js read Windows-1252 as Latin-1, and lose the "€".
    return decoder.decode(bytes, { stream: true }) + (isPart ? '' : decoder.decode())
  } catch {
    return undefined
  }
}

/**
 * Finds the line of the first invalid byte by binary search, since a decoder does not report where
 * it failed.
 */
function lineOfFault(bytes: Uint8Array, encoding: string): number {
  let valid = 0
  let invalid = bytes.length + 1
  let text = ''
  while (invalid - valid > 1) {
    const middle = Math.floor((valid + invalid) / 2)
    const part = decoded(bytes.subarray(0, middle), encoding, true)
    if (part === undefined) invalid = middle
    else [valid, text] = [middle, part]
  }
  return text.split(/\r\n?|\n/).length
}
