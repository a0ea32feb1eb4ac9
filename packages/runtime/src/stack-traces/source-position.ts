/**
 * Finds one position in a source map. The `SourceMap` of Node.js first decodes all mappings into
 * arrays, for which a full node has no memory. This scan keeps only the current mapping. Pure.
 *
 * @module
 */

export interface SourceMapFile {
  readonly sources: readonly string[]
  readonly mappings: string
}

/** Lines and columns count from 1, as in a stack trace. */
interface Position {
  readonly line: number
  readonly column: number
}

interface SourcePosition extends Position {
  readonly source: string
}

const BASE64 = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/'
const DIGIT_BITS = 5
const CONTINUES = 2 ** DIGIT_BITS

/** Returns undefined for code that the bundler has added. */
export function sourcePositionOf(
  { sources, mappings }: SourceMapFile,
  wanted: Position,
): SourcePosition | undefined {
  const original = { source: 0, line: 1, column: 1 }
  let found: SourcePosition | undefined
  for (const [index, segments] of mappings.split(';', wanted.line).entries()) {
    const isWantedLine = index + 1 === wanted.line
    let generatedColumn = 1
    for (const segment of segments.split(',')) {
      const [step = 0, source, line = 0, column = 0] = numbersIn(segment)
      generatedColumn += step
      if (isWantedLine && generatedColumn > wanted.column) break
      if (source === undefined) continue
      original.source += source
      original.line += line
      original.column += column
      if (isWantedLine) found = { ...original, source: sources[original.source] ?? '' }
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
