/**
 * The notes that describe a configuration field beyond its JSON schema. They are extra keywords in
 * the schema, so that each field is described in one place.
 *
 * @module
 */

import { Type } from 'typebox'

/**
 * Whether the nodes of a cluster need the same value:
 *
 * - `must`: clients get other answers from a node with another value. `doctor` reports a risk.
 * - `should`: a difference may be intended. `doctor` has a note.
 * - `verified`: they must agree, and another check verifies that without the value.
 * - `own`: each node has its own value.
 */
export type Agreement = 'must' | 'should' | 'verified' | 'own'

interface CommonNotes {
  /** What the field decides. `--help` and the reference show it. */
  readonly description: string
  readonly agreement: Agreement
  /** Nodes compare only whether the field is set, since each has its own value. */
  readonly comparesPresence?: true
}

/** Notes of a field whose value is not a quantity. */
export interface OptionNotes extends CommonNotes {
  /** The name of the value in `--help`. A switch has none. */
  readonly placeholder?: string
  /** Completes "must be …". For booleans and choices it is derived from the schema. */
  readonly form?: string
  /** Describes a default that is not a constant. */
  readonly defaultText?: string
  /** The consequences of changing the value. */
  readonly changing: string
  /** Gives a field of a section a flag: `sentinelStore` for `--sentinel-store`. */
  readonly flag?: string
  /** Masked when printed, and omitted from messages. */
  readonly secret?: true
}

/** Notes of a quantity. */
export interface LimitNotes extends CommonNotes, Pick<OptionNotes, 'placeholder'> {
  readonly unit: string
  /** The consequences of raising the value. */
  readonly raising: string
  /** The consequences of lowering the value. */
  readonly lowering: string
}

/** The keywords of JSON Schema that restrict a value. */
type Bounds = { readonly pattern?: string } & {
  readonly [Key in 'minimum' | 'maximum' | `${'min' | 'max'}${'Length' | 'Items'}`]?: number
}

/** The maximum of a duration that has no other limit. */
export const CENTURY_MS = 3_155_760_000_000

/** A whole number with a default; at least 1, unless it has another `minimum`. */
export function limit(defaultValue: number, about: LimitNotes & Bounds) {
  const range = { minimum: 1, maximum: Number.MAX_SAFE_INTEGER }
  return Type.Integer({ default: defaultValue, ...range, ...about })
}

export function text(about: OptionNotes & Bounds & { readonly default?: string }) {
  return Type.String({ ...about })
}

/** A text that has no value unless it is set. */
export function optionalText(about: OptionNotes & Bounds) {
  return Type.Optional(text({ defaultText: 'none', ...about }))
}

/** A list of texts; empty, unless it has another `default`. */
export function list(about: OptionNotes & Bounds & { readonly default?: readonly string[] }) {
  return Type.Array(Type.String(), { default: [], defaultText: 'none', ...about })
}

export function choice<Values extends string[]>(
  values: readonly [...Values],
  about: OptionNotes & { readonly default: Values[number] },
) {
  return Type.Enum(values, { ...about })
}

export function toggle(about: OptionNotes & { readonly default: boolean }) {
  return Type.Boolean({ ...about })
}

/** The path of a file or directory. No control characters: it ends up in log lines and on terminals. */
export const PATH = {
  maxLength: 4_096,
  pattern: '^[^\\u0000-\\u001f\\u007f-\\u009f]+$',
  form: 'a path of at most 4096 characters, none of them a control character',
}

/** The path of a file, unless it has another `placeholder`. */
export function optionalPath(about: OptionNotes) {
  return optionalText({ ...PATH, placeholder: 'FILE', ...about })
}
