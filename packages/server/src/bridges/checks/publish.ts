import { isDeepStrictEqual } from 'node:util'
import type { Definitions, Edits, StoredDefinition } from '../../catalog/index.ts'
import { markedProtocol, type InstancePlane, type ShownInstance } from '../../instances/index.ts'
import { checksOfNode } from '../consul/node-checks.ts'
import { calledStates, withChangeTimes, reportedIn } from './check-states.ts'
import { editsIn, factsOf, recordFacts } from './listing.ts'
import type { Verdict } from './verdict.ts'

export interface Published {
  readonly instance: ShownInstance
  /** The edits of operators, if the catalog lacks some of them. */
  readonly unsaved: Edits | undefined
}

/** Writes the record of a definition, unless it is current. Throws `limit_exceeded`, `forbidden`. */
export function publish(
  planes: { readonly instances: InstancePlane; readonly definitions: Definitions },
  stored: StoredDefinition,
  verdict: Verdict,
): Published {
  const { instances, definitions } = planes
  const { place, definition, createRevision, revision } = stored
  const record = instances.persistent.recordOf(place)
  const defined = instances.persistent.complete(place, factsOf(definition))
  const saved = definitions.editsOf(place)
  const edits = editsIn(record, defined, { edits: saved, revision })
  const isSaved = isDeepStrictEqual(edits, saved)
  const reported = verdict.reported ?? reportedIn(record, definition)
  const ofNode = checksOfNode(instances, stored)
  const states = [...calledStates(definition, verdict.health), ...reported, ...ofNode]
  const checks = withChangeTimes(states, record, instances.persistent.wallMs())
  const isNew = (record.content?.persistence?.revision ?? 0) < createRevision
  const overlay = isNew ? '' : (record.content?.overlay ?? '')
  const instance = instances.persistent.write(place, {
    facts: { ...recordFacts(defined, { edits, revision }, { checks, ...verdict }), overlay },
    isNew,
    isPatched: !isSaved,
  })
  const { statusOverride } = edits
  if (statusOverride && !record.override)
    instances.set(place, { statusOverride, protocol: markedProtocol(instance.record.content) })
  return { instance, unsaved: isSaved ? undefined : edits }
}
