/**
 * Splits and quotes words as a POSIX shell does, without expanding anything.
 *
 * @module
 */

/** Matches one part of a word. The closing quote may be missing, since the user is still typing. */
const PART =
  /(?<space>\s+)|'(?<single>[^']*)'?|"(?<double>(?:\\.|[^"\\])*)"?|\\(?<escaped>.?)|[^\s'"\\]+/gs

/** Splits a line into words. The last word is empty if the line ends with a space. */
export function shellWords(line: string): readonly string[] {
  const words: string[] = []
  let word = ''
  for (const { 0: plain, groups = {} } of line.trimStart().matchAll(PART)) {
    const { space, single, double, escaped } = groups
    if (space === undefined) {
      word += single ?? double?.replaceAll(/\\(["\\$`])/g, '$1') ?? escaped ?? plain
    } else {
      words.push(word)
      word = ''
    }
  }
  return [...words, word]
}

/**
 * Returns the text that completes a line to `word`, quoted for its place. `kept` is the line
 * without the text that the shell replaces.
 */
export function insertion(word: string, kept: string): string {
  const text = word.slice(shellWords(kept).at(-1)?.length)
  const isOpen = (quote: string) => kept.endsWith(quote) && shellWords(`${kept} `).at(-1) !== ''
  if (isOpen("'")) return text.replaceAll("'", String.raw`'\''`)
  if (isOpen('"')) return text.replaceAll(/["\\$`]/g, '\\$&').replaceAll('!', String.raw`"\!"`)
  return text.replaceAll(/[^\w@%+=:,./\-\P{ASCII}]/gu, '\\$&')
}
