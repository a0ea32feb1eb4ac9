/**
 * The explanations of faults that both checks of YAML give.
 *
 * @module
 */

export const TAB_REASON = 'a tab is not allowed here, so delete it or use spaces'
export const INDENTATION_REASON = 'the indentation is wrong, or the value needs quotes'
export const TAG_REASON = 'a value that starts with ! needs quotes'

const REASONS: readonly (readonly [RegExp, string])[] = [
  [/^cannot resolve a node/, 'the value does not fit its tag'],
  [/\btag\b/, TAG_REASON],
  [/\balias\b/, 'a value that starts with * needs quotes, or an anchor'],
  [/^bad indentation/, INDENTATION_REASON],
  [/^tab /, TAB_REASON],
  [/^duplicated/, 'the key is repeated'],
  [/^missed comma/, 'a comma is missing, or a value between brackets or braces needs quotes'],
]

/**
 * Returns a clearer replacement for a message of `js-yaml`, some of which quote the value.
 * `character` is the one at which the parser has stopped.
 */
export function parserReasonOf(original: string, character: string): string {
  const [, reason = original] = REASONS.find(([pattern]) => pattern.test(original)) ?? []
  return character === '@' && !/escape|hexadecimal/.test(original)
    ? 'a value that starts with @ needs quotes, and Maven does not fill in @…@ in the registry'
    : reason
}
