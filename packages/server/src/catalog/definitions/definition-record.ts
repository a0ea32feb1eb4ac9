/**
 * The records of a persistent instance: its definition, and what operators have changed since.
 *
 * @module
 */

import { Check as NativeCheck, isName, PatchBody, RegisterBody } from '@rollcall/protocol'
import { Type, type Static } from 'typebox'
import type { DefinedPlace } from '../key-schema.ts'

const {
  session: _session,
  persistent: _persistent,
  discovery: _discovery,
  ...REGISTERED
} = RegisterBody.properties

const Key = Type.String({ minLength: 1, maxLength: 320 })
/**
 * The status of a check until its first result. If it is absent or `critical`, the instance is
 * `starting`.
 */
const FirstStatus = Type.Optional(Type.Enum(['passing', 'warning', 'critical']))
const Token = Type.String({ pattern: "^[\\w!#$%&'*+.^`|~-]{1,256}$" })
const HeaderValue = Type.String({ pattern: '^[^\\x00-\\x08\\x0a-\\x1f\\x7f]*$', maxLength: 8_192 })

const CalledCheck = Type.Object({
  ...NativeCheck.properties,
  /**
   * If the check has a key, the instance record includes the check's state. Either all checks have
   * a key, or none does.
   */
  key: Type.Optional(Key),
  firstStatus: FirstStatus,
  /** See `HttpOptions`. These options are hidden from clients that read the instance. */
  http: Type.Optional(
    Type.Object({
      method: Type.Optional(Token),
      headers: Type.Optional(Type.Array(Type.Tuple([Token, HeaderValue]), { maxItems: 32 })),
      body: Type.Optional(Type.String({ maxLength: 16_384 })),
      warningStatus: Type.Optional(Type.Integer()),
      followsRedirects: Type.Optional(Type.Boolean()),
    }),
  ),
})
export type CalledCheck = Static<typeof CalledCheck>

const ReportedCheck = Type.Object({
  key: Key,
  /** How long a report stays valid. If absent, the last report never expires. */
  ttlMs: Type.Optional(Type.Integer({ minimum: 1 })),
  firstStatus: FirstStatus,
})
export type ReportedCheck = Static<typeof ReportedCheck>

export const Definition = Type.Object({
  ...REGISTERED,
  checks: Type.Optional(Type.Array(CalledCheck)),
  reported: Type.Optional(Type.Array(ReportedCheck)),
  foreign: Type.Optional(Type.String()),
  registrant: Type.Optional(Type.String()),
  /** Where the registration came from. Stored only if the instance has checks. */
  origin: Type.Optional(
    Type.Object({ address: Type.Optional(Type.String()), machine: Type.Optional(Type.String()) }),
  ),
  /** Whether a check calls loopback, or another address that only the nodes of `origin.machine` may call. */
  callsLoopback: Type.Optional(Type.Boolean()),
})
export type Definition = Static<typeof Definition>

/**
 * Describes a definition that a running program has registered for itself. Such a program registers
 * once, so nothing would repair what a restore does to its definition.
 */
export interface SelfRegistration {
  /** Stays the same when the program changes the name or address of its service. */
  readonly localId: string
  /** Two principals on one machine may use the same id. Empty if unknown. */
  readonly principal: string
  /** False for the definition of the machine itself, which has the checks that belong to no service. */
  readonly isService: boolean
}

/** Describes a self-registered definition. Returns undefined for all other definitions. */
export type SelfRegistrationOf = (definition: Definition) => SelfRegistration | undefined

/** All changes that operators have made to an instance, merged into one patch. */
export interface Edits extends PatchBody {
  /** Who has set `statusOverride`: a protocol, or `operator`. Releases before 0.6.0 did not store it. */
  readonly overrideSetBy?: string
}

/**
 * `overrideSetBy` is stored as the removal of a metadata key with this prefix. No instance has such a
 * key, so the removal has no effect. A new field would make earlier releases reject the backup.
 */
const SET_BY_PREFIX = 'rollcall.override-set-by:'

export function editsAsStored({ overrideSetBy, ...patch }: Edits): PatchBody {
  if (overrideSetBy === undefined) return patch
  return { ...patch, metadata: { ...patch.metadata, [SET_BY_PREFIX + overrideSetBy]: null } }
}

export function editsFromStored(stored: PatchBody): Edits {
  const { metadata, ...others } = stored
  const pairs = Object.entries(metadata ?? {})
  const mark = pairs.find(([key, value]) => value === null && key.startsWith(SET_BY_PREFIX))
  if (!mark) return stored
  const edited = pairs.filter((pair) => pair !== mark)
  return {
    ...others,
    ...(edited.length > 0 && { metadata: Object.fromEntries(edited) }),
    overrideSetBy: mark[0].slice(SET_BY_PREFIX.length),
  }
}

export function isPlace({ env, service, zone, id }: DefinedPlace): boolean {
  return [env, service, zone, id].every(isName)
}

/** The schemas of the two records. */
export const DEFINITION_PARTS = { definition: Definition, edits: PatchBody }

/**
 * Returns the edits that survive a new definition. If the new definition changes an edited value,
 * the edit is dropped, because the definition is the more recent decision.
 */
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
