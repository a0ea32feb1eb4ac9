/**
 * Reads the path from the header blocks of a connection (RFC 7541). The listener needs no other
 * header, but must follow the table that all blocks share.
 *
 * @module
 */

/** The client has broken a rule of HTTP/2 or a limit, and loses its connection. */
export class Fault extends Error {}

type Entry = readonly [name: string, value: string]

const TABLE_MAX_BYTES = 4_096
const ENTRY_BYTES = 32
/** Without their values, since neither of its two paths is a method. */
const STATIC: readonly Entry[] = `:authority :method :method :path :path :scheme :scheme
  :status :status :status :status :status :status :status accept-charset accept-encoding
  accept-language accept-ranges accept access-control-allow-origin age allow authorization
  cache-control content-disposition content-encoding content-language content-length
  content-location content-range content-type cookie date etag expect expires from host if-match
  if-modified-since if-none-match if-range if-unmodified-since last-modified link location
  max-forwards proxy-authenticate proxy-authorization range referer refresh retry-after server
  set-cookie strict-transport-security transfer-encoding user-agent vary via www-authenticate`
  .split(/\s+/)
  .map((name) => [name, ''])

/** The bits of each byte in the Huffman code, in base 32. The code is canonical, so they define it. */
const CODE_BITS = [
  'dnsssssssoussussssssssusssssssss6aacd68baa8b8666555666666678f6ca',
  'd67777777777777777777777878djde6f56565666577666567655677777fbeds',
  'kmkkmmmnmnnnnnonoomnonnnnlmnmnnomlkmmnnlnmmolmnnllmlnmnnkmmmnmmn',
  'qqkjmnmpqqqrrqopjlqrrqrollqqsrrrkoklmllnmmppooqnqrqqrrrrrsrrrrrq',
].join('')
const CODE_MAX_BITS = 30
/** The bytes by the length of their code, in the order of their codes. */
const BY_BITS: readonly number[][] = Array.from({ length: CODE_MAX_BITS + 1 }, () => [])
for (let byte = 0; byte < CODE_BITS.length; byte += 1)
  BY_BITS[Number.parseInt(CODE_BITS.charAt(byte), 32)]?.push(byte)

const DAMAGED = 'a header block is damaged'

export class HeaderReader {
  /** The newest first. */
  readonly #table: Entry[] = []
  #bytes = 0
  #maxBytes = TABLE_MAX_BYTES
  #at = 0

  /** Throws a `Fault`. */
  pathOf(block: Buffer): string | undefined {
    let path: string | undefined
    for (this.#at = 0; this.#at < block.length;) {
      const first = block[this.#at] ?? 0
      if (first >= 0x20 && first < 0x40) this.#resize(this.#integer(block, 0x1f))
      else {
        const entry = first >= 0x80 ? this.#entry(this.#integer(block, 0x7f)) : this.#literal(block)
        if (entry[0] === ':path') path = entry[1]
      }
    }
    return path
  }

  #literal(block: Buffer): Entry {
    const isKept = (block[this.#at] ?? 0) >= 0x40
    const index = this.#integer(block, isKept ? 0x3f : 0x0f)
    const name = index === 0 ? this.#text(block) : this.#entry(index)[0]
    const entry = [name, this.#text(block)] as const
    if (isKept) {
      this.#table.unshift(entry)
      this.#bytes += sizeOf(entry)
      this.#resize(this.#maxBytes)
    }
    return entry
  }

  #entry(index: number): Entry {
    const entry =
      index <= STATIC.length ? STATIC[index - 1] : this.#table[index - STATIC.length - 1]
    if (!entry) throw new Fault(DAMAGED)
    return entry
  }

  #resize(maxBytes: number): void {
    if (maxBytes > TABLE_MAX_BYTES) throw new Fault(DAMAGED)
    this.#maxBytes = maxBytes
    while (this.#bytes > maxBytes) this.#bytes -= sizeOf(this.#table.pop() as Entry)
  }

  #integer(block: Buffer, mask: number): number {
    let value = this.#byte(block) & mask
    if (value < mask) return value
    for (let shift = 0; shift <= 21; shift += 7) {
      const byte = this.#byte(block)
      value += (byte & 0x7f) << shift
      if (byte < 0x80) return value
    }
    throw new Fault(DAMAGED)
  }

  #byte(block: Buffer): number {
    const byte = block[this.#at++]
    if (byte === undefined) throw new Fault(DAMAGED)
    return byte
  }

  #text(block: Buffer): string {
    const isCoded = (block[this.#at] ?? 0) >= 0x80
    const length = this.#integer(block, 0x7f)
    const start = this.#at
    this.#at += length
    if (this.#at > block.length) throw new Fault(DAMAGED)
    return isCoded
      ? decodeHuffman(block.subarray(start, this.#at))
      : block.toString('latin1', start, this.#at)
  }
}

function sizeOf([name, value]: Entry): number {
  return name.length + value.length + ENTRY_BYTES
}

function decodeHuffman(coded: Buffer): string {
  let text = ''
  // The place of the bits so far among the codes of their length and the beginnings of longer ones.
  let [bits, place] = [0, 0]
  for (const byte of coded) {
    for (let shift = 7; shift >= 0; shift -= 1) {
      const bytes = BY_BITS[(bits += 1)]
      if (!bytes) throw new Fault(DAMAGED)
      place = place * 2 + ((byte >> shift) & 1)
      if (place >= bytes.length) place -= bytes.length
      else {
        text += String.fromCodePoint(bytes[place] ?? 0)
        bits = place = 0
      }
    }
  }
  if (bits > 7) throw new Fault(DAMAGED)
  return text
}
