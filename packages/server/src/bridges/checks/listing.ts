/**
 * Merges a definition, the edits of operators and a verdict into one record, and extracts the edits
 * and the verdict from a record. Pure.
 *
 * @module
 */

import { UNCHECKED, type Health } from '@rollcall/checks'
import { CHECKS_METADATA_KEY, checksText } from '@rollcall/protocol'
import type { Definition, Edits, StoredDefinition } from '../../catalog/index.ts'
import {
  clientValuesText,
  isPatched,
  overrideSetBy,
  statusOverride,
  type CheckState,
  type Facts,
  type FactsRequest,
  type InstanceRecord,
} from '../../instances/index.ts'
import { calledIn, statusOf } from './check-states.ts'
import type { CheckVerdict } from './verdict.ts'

export function definedFacts(definition: Definition): FactsRequest {
  const { checks, metadata } = definition
  if (!checks) return definition
  return { ...definition, metadata: { ...metadata, [CHECKS_METADATA_KEY]: checksText(checks) } }
}

/**
 * Extracts the verdict from a record. The verdict also applies to a new definition that checks the
 * same targets.
 */
export function verdictIn(
  record: InstanceRecord,
  { definition, revision }: StoredDefinition,
): CheckVerdict {
  const { checks, addresses } = definition
  const { life, content } = record
  const called = calledIn(record, definition)
  const unchecked: CheckVerdict = { health: called ?? UNCHECKED, checker: checks ? 'home' : 'none' }
  if (!checks || !content?.persistence || life?.cancelled !== false) return unchecked
  const {
    revision: written,
    checks: states,
    isDisabled: _isDisabled,
    ...checking
  } = content.persistence
  const hasSameTargets =
    content.addresses[0] === addresses[0] &&
    content.metadata[CHECKS_METADATA_KEY] === checksText(checks)
  if (checking.checker === 'none' || (written !== revision && !hasSameTargets)) return unchecked
  if (called) return { ...checking, health: called }
  if (states) return unchecked
  const { status, statusReason: reason } = content
  const health: Health =
    status === 'up' ? { status } : { status: status === 'down' ? status : 'starting', reason }
  return { ...checking, health }
}

/**
 * Returns the edits of operators. Edits reach the record first and the catalog later, so the edits
 * in the record take precedence.
 */
export function editsIn(record: InstanceRecord, defined: Facts, stored: StoredEdits): Edits {
  const { life, content, override } = record
  if (!override && !(content && isPatched(content))) return stored.edits
  const { statusOverride: storedStatus, overrideSetBy: storedSetBy, ...storedFacts } = stored.edits
  const status = override ? statusOverride(record) : storedStatus
  const setBy = override ? overrideSetBy(record) : storedSetBy
  const isCurrent = life?.cancelled === false && content?.persistence?.revision === stored.revision
  return {
    ...(status && { statusOverride: status }),
    ...(status && setBy !== undefined && { overrideSetBy: setBy }),
    ...(isCurrent && isPatched(content) ? differences(defined, content) : storedFacts),
  }
}

interface StoredEdits {
  readonly edits: Edits
  /** The revision of the definition. */
  readonly revision: number
}

interface CurrentEdits extends StoredEdits {
  /**
   * See `metadataWithWeight`. It comes from the record, because the catalog does not store the
   * order of the edits.
   */
  readonly isWeightKeyNewer: boolean | undefined
}

/** Builds the facts of the record from the definition, the edits of operators and the verdict. */
export function recordFacts(
  defined: Facts,
  { edits, revision, isWeightKeyNewer }: CurrentEdits,
  verdict: CheckVerdict & { readonly checks: readonly CheckState[] },
): Facts {
  const { health, checks, checker, second } = verdict
  const persistence = {
    revision,
    checker,
    ...(second !== undefined && { second }),
    ...(checks.length > 0 && { checks }),
    ...(checker !== 'none' && defined.status === 'out_of_service' && { isDisabled: true }),
  }
  const { status, statusReason } =
    checks.length > 0 ? statusOf(checks) : checker === 'none' ? defined : factsOfHealth(health)
  const weight = edits.weight ?? defined.weight
  const metadata = edits.metadata ? edited(defined.metadata, edits.metadata) : defined.metadata
  const clientValues = clientValuesText(defined, { weight, metadata }, { isWeightKeyNewer })
  return { ...defined, weight, metadata, clientValues, status, statusReason, persistence }
}

function factsOfHealth(health: Health): Pick<Facts, 'status' | 'statusReason'> {
  return { status: health.status, statusReason: health.status === 'up' ? '' : health.reason }
}

function edited(metadata: Facts['metadata'], edits: Edits['metadata']): Facts['metadata'] {
  const pairs = Object.entries({ ...metadata, ...edits })
  return Object.fromEntries(pairs.filter((pair): pair is [string, string] => pair[1] !== null))
}

function differences(defined: Facts, patched: Facts): Edits {
  const keys = Object.keys({ ...defined.metadata, ...patched.metadata })
  const pairs = keys
    .filter((key) => key !== CHECKS_METADATA_KEY && patched.metadata[key] !== defined.metadata[key])
    .map((key) => [key, patched.metadata[key] ?? null] as const)
  return {
    ...(patched.weight !== defined.weight && { weight: patched.weight }),
    ...(pairs.length > 0 && { metadata: Object.fromEntries(pairs) }),
  }
}
