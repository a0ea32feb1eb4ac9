/**
 * The start of a watch: missed changes or a snapshot, decided separately for services, keys and
 * namespaces.
 *
 * @module
 */

import type { ResyncEvent, ResyncReason, WatchPart } from '@rollcall/protocol'
import type { Instances } from '../../../operations/index.ts'
import type { CatalogTopic } from './catalog-topic.ts'
import type { ServiceTopic } from './service-topic.ts'
import type { TopicOpening } from './topic.ts'
import type { WatchPoint } from './watch-id.ts'
import type { WatchPlan } from './watch-stream.ts'

/** The topics of a watch, and the point from which it resumes. */
export interface Begun {
  readonly services: readonly ServiceTopic[]
  /** At most one topic of each kind. */
  readonly ofCatalog: readonly CatalogTopic[]
  readonly point: WatchPoint
}

/** Returns the first steps of a watch. Subscribe to the topics before the call. */
export function planOf(instances: Instances, { services, ofCatalog, point }: Begun): WatchPlan {
  const isOfOne = ofCatalog.length + Math.min(services.length, 1) === 1
  const resync = (reason: ResyncReason, part: WatchPart): ResyncEvent =>
    isOfOne ? { reason } : { reason, part }
  const stepsOf = (part: WatchPart, steps: readonly OpeningStep[]) =>
    steps.map((step) => (typeof step === 'string' ? resync(step, part) : step))
  return [
    ...stepsOf('services', ofServices(instances, services, point.token)),
    ...ofCatalog.flatMap((topic) => stepsOf(topic.part, ofTopic(topic, point[topic.part]))),
  ]
}

type OpeningStep = TopicOpening | ResyncReason

/**
 * Returns the steps that send the missed changes. If one service needs a new snapshot, all services
 * get one.
 */
function ofServices(
  instances: Instances,
  topics: readonly ServiceTopic[],
  after: string | undefined,
): OpeningStep[] {
  const snapshots = topics.map((topic) => topic.snapshot())
  if (after === undefined) return snapshots
  const missed: TopicOpening[] = []
  for (const topic of topics) {
    const resumption = instances.resume(topic.key, after)
    if (resumption.kind === 'start_over') return [resumption.reason, ...snapshots]
    if (resumption.changes.changed.size === 0) continue
    const opening = topic.missed(resumption.changes)
    if (opening) missed.push(opening)
  }
  return missed
}

function ofTopic(topic: CatalogTopic, after: number | undefined): OpeningStep[] {
  if (after === undefined) return [topic.snapshot()]
  const missed = topic.missed(after)
  return typeof missed === 'string' ? [missed, topic.snapshot()] : [missed]
}
