/**
 * Whether a text is YAML, whichever program reads it. That program may define its own tags, and may
 * fill in placeholders before it parses the text.
 *
 * @module
 */

import { DEFAULT_SCHEMA, loadAll, Type, YAMLException, type EventType, type State } from 'js-yaml'
import type { TextFault } from '../text/json-text.ts'
import { parserReasonOf, TAG_REASON } from './yaml-reasons.ts'

interface CustomTag {
  readonly name: string
  /** The offset of its node. White space, comments and an anchor may precede the tag. */
  readonly start: number
  readonly hasValue: boolean
}

const KINDS = ['scalar', 'sequence', 'mapping'] as const
/** `@name@` and `${name}`, whose characters have another meaning in YAML. */
const PLACEHOLDER = /@[\w.-]+@|\$\{(?:[^{}\n]|\{[^{}\n]*\})*\}/g
/** A tag such as `!GetAZs`. Most passwords also have a digit or a sign. */
const WORD_TAG = /^![a-z_]+$/i
const COMMENT = /#.*/g
const LONE_TAG_REASON = `${TAG_REASON}; if it is a tag, add a value after it, such as ""`

/** Returns the first fault that stops the parser, or else a value that parses as a tag by mistake. */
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

/**
 * Parses the text, and returns the offset of the first custom tag without a value. Such a tag is
 * usually a password that lacks its quotes, as in `password: !Qaz2wsx`. A plain word counts as a real
 * tag if the text also has custom tags with values.
 */
function loneTagIn(text: string): number | undefined {
  const starts: number[] = []
  const tags: CustomTag[] = []
  let name: string | undefined
  // The parser calls this for a custom tag, just before it closes the node.
  const construct = (value: unknown, tag?: string): unknown => {
    name = tag
    return value
  }
  const listener = (event: EventType, { position, kind }: State): void => {
    if (event === 'open') {
      starts.push(position)
      return
    }
    const start = starts.pop() as number
    // Only an empty node has no kind.
    if (name !== undefined) tags.push({ name, start, hasValue: Boolean(kind) })
    name = undefined
  }
  const schema = DEFAULT_SCHEMA.extend(
    KINDS.map((kind) => new Type('', { kind, multi: true, construct })),
  )
  loadAll(text, () => {}, { schema, listener })
  const usesTags = tags.some(({ hasValue }) => hasValue)
  const lone = tags.find((tag) => !tag.hasValue && !(usesTags && WORD_TAG.test(tag.name)))
  return lone && tagAfter(text, lone.start)
}

function tagAfter(text: string, start: number): number {
  const rest = text.slice(start).replaceAll(COMMENT, (comment) => ' '.repeat(comment.length))
  return start + rest.indexOf('!')
}
