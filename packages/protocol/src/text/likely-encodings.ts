/**
 * Ranks the encodings that a file may have, so that a person can choose one by its sample.
 *
 * Each encoding gets a cost in bits: characters that are common in its languages are cheap, and all
 * others are expensive. Detection libraries need more text than the few non-ASCII words of a typical
 * inventory; `chardet` reads a short table with 北京 as Latin-1.
 *
 * @module
 */

export interface LikelyEncoding {
  /** A label of the Encoding Standard. */
  readonly encoding: string
  readonly language: string
  /** The first non-ASCII words of the file, in this encoding. */
  readonly sample: string
}

type ByteRange = readonly [first: number, last: number]

interface Candidate extends Omit<LikelyEncoding, 'sample'> {
  /** A fixed cost, which decides between encodings that fit a short text equally well. */
  readonly baseBits: number
  /** Returns the cost of the non-ASCII characters of a text. */
  readonly bitsOf: (text: string, encoding: string) => number
}

interface Reading extends LikelyEncoding {
  /** The cost, divided by the number of non-ASCII bytes. */
  readonly bitsPerByte: number
}

const EXCERPT_MAX_BYTES = 16_384
const SAMPLE_MAX_LENGTH = 24
const SUGGESTIONS_MAX = 3
const LETTER_BITS = 5
const RARE_BYTE_BITS = 11
/** An encoding is unlikely if each non-ASCII byte costs this much more than in the best encoding. */
const UNLIKELY_BITS = 3
/** In all candidates, a byte below this value is a whole character, such as a comma or a space. */
const FIRST_WORD_BYTE = 0x30
const SPACE = 0x20
const NON_ASCII = /\P{ASCII}/gu
/** Rare characters that GBK turns into if it happens to be valid UTF-8, as 系统 turns into ϵͳ. */
const ACCIDENTAL_UTF8 = /[\u0340-\u037d\u025c-\u02af\u03cf-\u03ff\u0460-\u048f\u0500-\u052f]/

/** Accented letters beside an ASCII letter, except for uppercase after lowercase; and single symbols. */
const LATIN =
  /(?!(?<=[a-z])\p{Lu})(?:(?<=[A-Za-z])[À-ž]{1,2}|[À-ž]{1,2}(?=[A-Za-z]))|(?<!\P{ASCII})[à€£°–—‘’“”«»\u00a0](?!\P{ASCII})/gu
/** Whole words with a regular use of uppercase letters. */
const CYRILLIC = /(?<!\p{L})(?:[А-ЯЁІЇЄ]?[а-яёіїє]+|[А-ЯЁІЇЄ]+)(?!\p{L})/gu

function candidates(): Candidate[] {
  return [
    {
      encoding: 'gb18030',
      language: 'Chinese, GBK',
      baseBits: 0,
      bitsOf: doubleByte(
        [
          [0xa1, 0xa3],
          [0xb0, 0xd7],
        ],
        0xa1,
      ),
    },
    {
      encoding: 'big5',
      language: 'Traditional Chinese',
      baseBits: 1,
      bitsOf: doubleByte([[0xa1, 0xc6]], 0x40),
    },
    {
      encoding: 'shift_jis',
      language: 'Japanese',
      baseBits: 1,
      bitsOf: doubleByte(
        [
          [0x81, 0x83],
          [0x88, 0x98],
        ],
        0x40,
      ),
    },
    {
      encoding: 'euc-kr',
      language: 'Korean',
      baseBits: 5,
      bitsOf: doubleByte(
        [
          [0xa1, 0xa1],
          [0xb0, 0xc8],
        ],
        0xa1,
      ),
    },
    { encoding: 'windows-1251', language: 'Cyrillic', baseBits: 5, bitsOf: singleByte(CYRILLIC) },
    { encoding: 'windows-1252', language: 'Western', baseBits: 0, bitsOf: singleByte(LATIN) },
    {
      encoding: 'windows-1250',
      language: 'Central European',
      baseBits: 1,
      bitsOf: singleByte(LATIN),
    },
  ]
}

/** Returns the likely encodings of a file that is not Unicode, the most likely first. */
export function likelyEncodings(bytes: Uint8Array): LikelyEncoding[] {
  return likelyReadings(excerptOf(bytes))
    .filter(({ sample }, at, all) => all.findIndex((other) => other.sample === sample) === at)
    .slice(0, SUGGESTIONS_MAX)
    .map(({ encoding, language, sample }) => ({ encoding, language, sample }))
}

/**
 * Returns a more likely encoding for a file that is valid in the encoding `label`, if there is one.
 * Validity alone proves little, since every file is valid Windows-1252.
 */
export function betterEncoding(bytes: Uint8Array, label: string): LikelyEncoding | undefined {
  const used = new TextDecoder(label).encoding.replace('gbk', 'gb18030')
  const excerpt = excerptOf(bytes)
  if (excerpt.length === 0) return undefined
  const utf8 = strictText(excerpt, 'utf-8')
  const hasLongSequences = /[\u0800-\uffff]/.test(utf8 ?? '')
  if (used === 'utf-8' && (hasLongSequences || !ACCIDENTAL_UTF8.test(utf8 ?? ''))) return undefined
  if (utf8 !== undefined && (hasLongSequences || used.startsWith('windows-'))) {
    return { encoding: 'utf-8', language: 'Unicode', sample: sampleOf(utf8) }
  }
  if (used !== 'utf-8' && !candidates().some(({ encoding }) => encoding === used)) return undefined
  const likely = likelyReadings(excerpt)
  return likely.some(({ encoding }) => encoding === used) ? undefined : likely[0]
}

function likelyReadings(excerpt: Uint8Array): Reading[] {
  const nonAsciiBytes = excerpt.filter(isNonAscii).length
  const readings = candidates().flatMap(({ encoding, language, baseBits, bitsOf }) => {
    const text = strictText(excerpt, encoding)
    if (text === undefined) return []
    // ASCII counts too, since the second byte of a double-byte character may be an ASCII letter.
    const asciiBits = text.replaceAll(NON_ASCII, '').length * LETTER_BITS
    const bitsPerByte = (baseBits + asciiBits + bitsOf(text, encoding)) / nonAsciiBytes
    return { encoding, language, sample: sampleOf(text), bitsPerByte }
  })
  const lowest = Math.min(...readings.map(({ bitsPerByte }) => bitsPerByte))
  return readings
    .filter(({ bitsPerByte }) => bitsPerByte < lowest + UNLIKELY_BITS)
    .sort((left, right) => left.bitsPerByte - right.bitsPerByte)
}

/** Returns the first words that have non-ASCII bytes, each followed by a space. */
function excerptOf(bytes: Uint8Array): Uint8Array {
  const excerpt: number[] = []
  let start = 0
  let isWanted = false
  for (let at = 0; at <= bytes.length && excerpt.length < EXCERPT_MAX_BYTES; at += 1) {
    const byte = bytes[at] ?? SPACE
    isWanted ||= isNonAscii(byte)
    if (byte >= FIRST_WORD_BYTE) continue
    if (isWanted)
      excerpt.push(...bytes.subarray(start, Math.min(at, start + EXCERPT_MAX_BYTES)), SPACE)
    start = at + 1
    isWanted = false
  }
  return Uint8Array.from(excerpt.slice(0, EXCERPT_MAX_BYTES))
}

function isNonAscii(byte: number): boolean {
  return byte >= 0x80
}

/** Returns undefined for invalid bytes. The excerpt may end within a character. */
function strictText(excerpt: Uint8Array, encoding: string): string | undefined {
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(excerpt, { stream: true })
  } catch {
    return undefined
  }
}

function sampleOf(text: string): string {
  const words = new Set(text.split(/[ ;|]/).filter((word) => word.search(NON_ASCII) >= 0))
  const joined = [...words].join(' ')
  const start = Math.max(0, joined.search(NON_ASCII) - SAMPLE_MAX_LENGTH / 2)
  return joined.slice(start, start + SAMPLE_MAX_LENGTH).trimEnd()
}

function singleByte(common: RegExp): Candidate['bitsOf'] {
  return (text) => {
    const all = text.match(NON_ASCII)?.length ?? 0
    const rare = text.replaceAll(common, '').match(NON_ASCII)?.length ?? 0
    return (all - rare) * LETTER_BITS + rare * RARE_BYTE_BITS
  }
}

/** These standards keep their punctuation and their frequent characters in ranges of lead bytes. */
function doubleByte(leads: readonly ByteRange[], firstTrail: number): Candidate['bitsOf'] {
  return (text, encoding) => {
    const trails = bytesIn([firstTrail, 0xfe])
    const pairs = leads
      .flatMap(bytesIn)
      .flatMap((lead) => trails.flatMap((trail) => [lead, trail, SPACE]))
    const common = new Set(new TextDecoder(encoding).decode(Uint8Array.from(pairs)))
    const all = text.match(NON_ASCII) ?? []
    const found = all.filter((character) => common.has(character))
    // A repeated character is no further evidence, so it costs the same in all encodings.
    const distinct = new Set(found).size
    const commonBits =
      distinct * Math.log2(common.size) + (found.length - distinct) * 2 * LETTER_BITS
    return commonBits + (all.length - found.length) * 2 * RARE_BYTE_BITS
  }
}

function bytesIn([first, last]: ByteRange): number[] {
  return Array.from({ length: last - first + 1 }, (_, at) => first + at)
}
