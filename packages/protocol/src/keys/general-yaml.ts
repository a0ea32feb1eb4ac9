/**
 * Whether a text is YAML, whichever program reads it. That program may define its own tags, and may
 * fill in placeholders before it parses the text.
 *
 * @module
 */

import { DEFAULT_SCHEMA, loadAll, Type, YAMLException, type EventType, type State } from 'js-yaml'
import type { TextFault } from '../text/json-text.ts'
import { parserReasonOf, TAG_REASON } from './yaml-reasons.ts'

/** `@name@` and `${name}`, whose characters have another meaning in YAML. */
const PLACEHOLDER = /@[\w.-]+@|\$\{(?:[^{}\n]|\{[^{}\n]*\})*\}/g
/** What the parser returns for a custom tag without a value. */
const NO_VALUE = Symbol('no value')
const WITH_ANY_TAG = DEFAULT_SCHEMA.extend(
  (['scalar', 'sequence', 'mapping'] as const).map(
    (kind) => new Type('', { kind, multi: true, construct: (value: unknown) => value ?? NO_VALUE }),
  ),
)
const COMMENT = /#.*/g
const LONE_TAG_REASON = `${TAG_REASON}; if it is a tag, add a value after it, such as ""`

/**
 * Returns the first fault that stops the parser, or else the first custom tag without a value. Such
 * a tag is usually a password that lacks its quotes, as in `password: !Qaz2wsx`.
 */
export function generalYamlFaultOf(text: string): TextFault | undefined {
  const filled = text.replaceAll(PLACEHOLDER, (found) => found.replaceAll(/[@{}]/g, '_'))
  try {
    const offset = loneTagIn(filled)
    return offset === undefined ? undefined : { offset, reason: LONE_TAG_REASON }
  } catch (error) {
    if (!(error instanceof YAMLException)) throw error
    // The parser adds a line end to the text.
    const offset = Math.min(error.mark.position, text.length)
    return { offset, reason: parserReasonOf(error.reason, filled.charAt(offset)) }
  }
}

/** Parses the text, and returns the offset of the first custom tag without a value. */
function loneTagIn(text: string): number | undefined {
  const starts: number[] = []
  let found: number | undefined
  const listener = (event: EventType, { position, kind, result }: State): void => {
    if (event === 'open') {
      starts.push(position)
      return
    }
    const start = starts.pop()
    // An explicit `null` has a kind, and counts as a value.
    if (result === NO_VALUE && !kind) found ??= start
  }
  loadAll(text, () => {}, { schema: WITH_ANY_TAG, listener })
  return found === undefined ? undefined : tagAfter(text, found)
}

function tagAfter(text: string, start: number): number {
  const rest = text.slice(start).replaceAll(COMMENT, (comment) => ' '.repeat(comment.length))
  return start + rest.indexOf('!')
}
