/**
 * Finds positions in a source map. The `SourceMap` of Node.js first decodes all mappings into
 * arrays, for which a full node has no memory. This scan keeps only the current mapping. Pure.
 *
 * @module
 */

export interface SourceMapFile {
  readonly sources: readonly string[]
  readonly mappings: string
}

/** Lines and columns count from 1, as in a stack trace. */
export interface Position {
  readonly line: number
  readonly column: number
}

interface SourcePosition extends Position {
  readonly source: string
}

const BASE64 = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/'
const DIGIT_BITS = 5
const CONTINUES = 2 ** DIGIT_BITS

/** Looks up all positions in one scan. The result omits those in code that the bundler has added. */
export function sourcePositionsOf<Wanted extends Position>(
  { sources, mappings }: SourceMapFile,
  wanted: readonly Wanted[],
): ReadonlyMap<Wanted, SourcePosition> {
  const found = new Map<Wanted, SourcePosition>()
  const original = { source: 0, line: 1, column: 1 }
  const lastLine = Math.max(...wanted.map(({ line }) => line))
  for (const [index, segments] of mappings.split(';', lastLine).entries()) {
    const inLine = wanted.filter(({ line }) => line === index + 1)
    let generatedColumn = 1
    for (const segment of segments.split(',')) {
      const [step = 0, source, line = 0, column = 0] = numbersIn(segment)
      generatedColumn += step
      if (source === undefined) continue
      original.source += source
      original.line += line
      original.column += column
      for (const position of inLine) {
        if (generatedColumn > position.column) continue
        found.set(position, { ...original, source: sources[original.source] ?? '' })
      }
    }
  }
  return found
}

/** Decodes variable-length numbers in Base64, whose lowest bit is the sign. */
function numbersIn(segment: string): number[] {
  const numbers: number[] = []
  let value = 0
  let shift = 0
  for (const character of segment) {
    const digit = BASE64.indexOf(character)
    value += (digit % CONTINUES) << shift
    shift += DIGIT_BITS
    if (digit >= CONTINUES) continue
    numbers.push(value % 2 === 1 ? -(value >>> 1) : value >>> 1)
    value = 0
    shift = 0
  }
  return numbers
}
