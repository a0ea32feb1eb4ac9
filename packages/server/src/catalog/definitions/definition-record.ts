/**
 * The records of a persistent instance: its definition, and what operators have changed since.
 *
 * @module
 */

import { isName, PatchBody, RegisterBody } from '@rollcall/protocol'
import { Type, type Static } from 'typebox'
import { Check } from 'typebox/value'
import type { DefinedPlace } from '../key-schema.ts'

const { session: _session, persistent: _persistent, ...REGISTERED } = RegisterBody.properties

const Definition = Type.Object({
  ...REGISTERED,
  /** Where the registration came from. Only with checks. */
  origin: Type.Optional(
    Type.Object({ address: Type.Optional(Type.String()), machine: Type.Optional(Type.String()) }),
  ),
  /** Whether a check calls loopback, which only the nodes of `origin.machine` can do. */
  callsLoopback: Type.Optional(Type.Boolean()),
})
export type Definition = Static<typeof Definition>

/** One patch for all changes of operators. */
export type Edits = PatchBody

export type DefinitionPart = 'definition' | 'edits'

export function encode(record: Definition | Edits): Uint8Array {
  return Buffer.from(JSON.stringify(record))
}

export function decode(value: Uint8Array): unknown {
  return JSON.parse(Buffer.from(value.buffer, value.byteOffset, value.length).toString())
}

export function isPlace({ env, service, zone, id }: DefinedPlace): boolean {
  return [env, service, zone, id].every(isName)
}

/** Whether bytes have the format of such a record. Check this before reading foreign data. */
export function isDefinitionRecord(part: DefinitionPart, value: Uint8Array): boolean {
  try {
    return Check(part === 'definition' ? Definition : PatchBody, decode(value))
  } catch {
    return false
  }
}

/** Omits the edits of values that a new definition changes, since it is the later decision. */
export function lastingEdits(edits: Edits, before: Definition, after: Definition): Edits {
  const { weight, metadata, ...others } = edits
  const pairs = Object.entries(metadata ?? {}).filter(
    ([key]) => before.metadata?.[key] === after.metadata?.[key],
  )
  return {
    ...others,
    ...(weight !== undefined && before.weight === after.weight && { weight }),
    ...(pairs.length > 0 && { metadata: Object.fromEntries(pairs) }),
  }
}
