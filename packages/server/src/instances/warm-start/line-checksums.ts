/**
 * The checksums of a journal. Each line after the header is preceded by a line with its CRC-32 as a
 * JSON string, which releases up to 0.7.0 skip.
 *
 * Each process that continues a journal repeats the header. After a downgrade, one file can therefore
 * have sections with checksums and sections without.
 *
 * @module
 */

import { crc32 } from 'node:zlib'

/** `unverified`: an earlier release wrote the line. `ignored`: it has no data, or is damaged. */
export type LineVerdict = 'verified' | 'unverified' | 'ignored'

const CHECKSUM = /^"\d+"$/

/** Returns the text to append for a line: its checksum and the line itself. */
export function withChecksum(line: string): string {
  return `${checksumOf(line)}\n${line}\n`
}

function checksumOf(line: string): string {
  return `"${crc32(line)}"`
}

/** Judges the lines of one journal, in their order. */
export class LineVerifier {
  readonly #header: string
  /** `foreign`: the header of the snapshot has not appeared yet. */
  #section: 'foreign' | 'plain' | 'checksummed' = 'foreign'
  #previous = ''
  #hasPreviousFailed = false
  /** Whether a line is damaged. The last line of a process does not count if it was cut off. */
  isDamaged = false

  /** Accepts only the lines that follow `header`. */
  constructor(header: string) {
    this.#header = header
  }

  judge(line: string): LineVerdict {
    const previous = this.#previous
    const isHeader = line === this.#header
    // A complete last line is followed by an empty line, and one that was cut off is not.
    this.isDamaged ||= this.#hasPreviousFailed && !isHeader
    this.#hasPreviousFailed = false
    this.#previous = line
    if (isHeader) this.#section = 'plain'
    if (isHeader || line === '') return 'ignored'
    if (this.#section === 'foreign') return this.#fail()
    if (CHECKSUM.test(line)) {
      this.#section = 'checksummed'
      return 'ignored'
    }
    if (this.#section === 'plain') return 'unverified'
    return previous === checksumOf(line) ? 'verified' : this.#fail()
  }

  #fail(): LineVerdict {
    this.#hasPreviousFailed = true
    return 'ignored'
  }
}
