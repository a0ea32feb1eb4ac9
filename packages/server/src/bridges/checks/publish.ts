import { isDeepStrictEqual } from 'node:util'
import type { Definitions, Edits, StoredDefinition } from '../../catalog/index.ts'
import {
  clientValuesOf,
  type CheckState,
  type InstancePlane,
  type ShownInstance,
} from '../../instances/index.ts'
import { calledStates, withChangeTimes, reportedIn } from './check-states.ts'
import { editsIn, definedFacts, recordFacts } from './listing.ts'
import type { CheckVerdict } from './verdict.ts'

export interface PublishParts {
  readonly instances: InstancePlane
  readonly definitions: Definitions
  /** Returns the states of the checks of another instance that count for this one too. */
  readonly checksOfNode: (
    instances: InstancePlane,
    stored: StoredDefinition,
  ) => readonly CheckState[]
}

export interface PublishedInstance {
  readonly instance: ShownInstance
  /** The edits of operators, if the catalog lacks some of them. */
  readonly unsaved: Edits | undefined
}

/**
 * Writes the record for a definition, unless the record is up to date. Throws `limit_exceeded` or
 * `forbidden`.
 */
export function publish(
  parts: PublishParts,
  stored: StoredDefinition,
  verdict: CheckVerdict,
): PublishedInstance {
  const { instances, definitions, checksOfNode } = parts
  const { place, definition, createRevision, revision } = stored
  const record = instances.persistent.recordOf(place)
  const defined = instances.persistent.complete(place, definedFacts(definition))
  const saved = definitions.editsOf(place)
  const edits = editsIn(record, defined, { edits: saved, revision })
  const isSaved = isDeepStrictEqual(edits, saved)
  const reported = verdict.reported ?? reportedIn(record, definition)
  const ofNode = checksOfNode(instances, stored)
  const states = [...calledStates(definition, verdict.health), ...reported, ...ofNode]
  const checks = withChangeTimes(states, record, instances.persistent.wallMs())
  const isNew = (record.content?.persistence?.revision ?? 0) < createRevision
  const overlay = isNew ? '' : (record.content?.overlay ?? '')
  const { isWeightKeyNewer } = clientValuesOf(record.content ?? defined)
  const current = { edits, revision, isWeightKeyNewer }
  const instance = instances.persistent.write(place, {
    facts: { ...recordFacts(defined, current, { checks, ...verdict }), overlay },
    isNew,
    isPatched: !isSaved,
  })
  const { statusOverride, overrideSetBy } = edits
  if (statusOverride && !record.override)
    instances.persistent.restoreOverride(place, { status: statusOverride, setBy: overrideSetBy })
  return { instance, unsaved: isSaved ? undefined : edits }
}
