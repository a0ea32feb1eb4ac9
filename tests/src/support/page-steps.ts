/**
 * Extracts from a page of the manual what its reader saves and types.
 *
 * @module
 */

export interface CommandStep {
  readonly command: string
  /** What the page shows as the output; undefined if it shows only the command. */
  readonly output?: string
}

export type Step = CommandStep | { readonly file: string; readonly content: string }

const BLOCK_OR_SPAN = /^```(\w*)\n(.*?)^```$|`([^`\n]+)`/gms
const WRAPPED_CELL = /\s*\n {40,}/g

/** Returns the steps of the code blocks, and of the code spans that match `inline`. */
export function stepsOf(page: string, inline?: RegExp): readonly Step[] {
  return [...page.matchAll(BLOCK_OR_SPAN)].flatMap(([, language = '', text = '', span]) => {
    if (span === undefined) return stepsOfBlock(language, text)
    return inline?.test(span) ? [{ command: span }] : []
  })
}

/** A block of JavaScript or YAML names its file in the first line. */
function stepsOfBlock(language: string, text: string): readonly Step[] {
  const file = /^(?:\/\/|#) (\S+)\n/.exec(text)?.[1]
  if (['js', 'yaml'].includes(language) && file !== undefined) return [{ file, content: text }]
  // `sdk-examples.long.test.ts` runs these blocks.
  if (language === 'ts') return []
  if (language === 'sh')
    return text
      .trim()
      .split('\n')
      .map((line) => ({ command: line.replace(/ +# .*/, '') }))
  if (language !== 'console') throw new Error(`The test cannot follow this block:\n${text}`)
  const [, ...commands] = text.split(/^\$ /m)
  return commands.map((lines) => {
    const [command = '', ...output] = lines.split('\n')
    return { command, output: output.join('\n') }
  })
}

/** `…` stands for any text within a line. Alone in the last line, it stands for all further lines. */
export function patternOf(output: string): RegExp {
  const literal = plain(output).replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&')
  return new RegExp(`^${literal.replace(/(?<=^|\n)…$/, '[^]+').replaceAll('…', '.+')}$`)
}

/**
 * The widths of columns depend on the machine, and so does whether the last cell of a row wraps.
 * The order of instances depends on which registers first.
 */
export function plain(output: string): string {
  return output
    .replaceAll(WRAPPED_CELL, ' ')
    .replaceAll(/ +/g, ' ')
    .replaceAll(/ ?\n\s*/g, '\n')
    .replaceAll(/^(o-2 .*)\n(o-1 .*)$/gm, '$2\n$1')
    .trim()
}
