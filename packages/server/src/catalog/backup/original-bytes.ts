/**
 * Undoes the changes that shells, editors and file transfers make to a backup: conversion to
 * UTF-16, a byte-order mark, and different line endings. An original backup has none of these, and
 * its checksum proves that the result equals the original.
 *
 * @module
 */

import { TextDecoder } from 'node:util'

const CR = 13
const LF = 10
const UTF8_MARK = 'efbbbf'
const MARK_BYTES = 3
/** UTF-16 encodings by the first two bytes: a byte-order mark, or the "{" that starts a backup. */
const UTF16: Readonly<Record<string, string>> = {
  fffe: 'utf-16le',
  feff: 'utf-16be',
  '7b00': 'utf-16le',
  '007b': 'utf-16be',
}

export class OriginalBytes {
  /** The first bytes, until there are enough to show the encoding. */
  #start: Buffer | undefined = Buffer.alloc(0)
  #decoder: TextDecoder | undefined
  #endedWithCr = false

  get isUtf16(): boolean {
    return this.#decoder !== undefined
  }

  /** Converts a chunk back to its original bytes. Does not copy a chunk that needs no change. */
  of(chunk: Uint8Array): Buffer {
    const bytes = this.#afterStart(Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length))
    const text = this.#decoder?.decode(bytes, { stream: true })
    return this.#withPlainLineEnds(text === undefined ? bytes : Buffer.from(text))
  }

  #afterStart(bytes: Buffer): Buffer {
    if (!this.#start) return bytes
    const start = Buffer.concat([this.#start, bytes])
    this.#start = start.length < MARK_BYTES ? start : undefined
    if (this.#start) return Buffer.alloc(0)
    const encoding = UTF16[start.toString('hex', 0, 2)]
    if (encoding !== undefined) this.#decoder = new TextDecoder(encoding)
    return start.toString('hex', 0, MARK_BYTES) === UTF8_MARK ? start.subarray(MARK_BYTES) : start
  }

  #withPlainLineEnds(bytes: Buffer): Buffer {
    if (bytes.length === 0) return bytes
    const rest = this.#endedWithCr && bytes[0] === LF ? bytes.subarray(1) : bytes
    this.#endedWithCr = bytes.at(-1) === CR
    if (!rest.includes(CR)) return rest
    return Buffer.from(rest.toString('latin1').replaceAll(/\r\n?/g, '\n'), 'latin1')
  }
}
