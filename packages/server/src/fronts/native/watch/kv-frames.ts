/**
 * The events of keys.
 *
 * @module
 */

import type { KvEvent, KvSnapshotEvent, WatchedPut } from '@rollcall/protocol'
import type { KeyValue, KvChanges } from '../../../operations/index.ts'
import { base64Of } from '../../shared/base64.ts'
import { frame } from '../../../http/event-stream.ts'
import { withRevision } from './frames.ts'
import type { TopicFrame } from './topic.ts'

/** Encodes the changes of one revision. */
export function changesFrame({ revision, puts, deletes }: KvChanges): TopicFrame {
  const event: KvEvent = { revision, puts: puts.map(presentPut), deletes: [...deletes] }
  return withRevision([frame('kv', event)], revision, puts.length + deletes.length)
}

/** Encodes a page of a snapshot. `isLast`: no page of any prefix follows. */
export function pageFrame(page: KvSnapshotEvent, isLast: boolean): TopicFrame {
  const encoded = withRevision([frame('kv-snapshot', page)], page.revision, 0)
  return { ...encoded, more: !isLast }
}

function presentPut({ key, value, modRevision, lease }: KeyValue): WatchedPut {
  return { key, valueBase64: base64Of(value), modRevision, ...(lease > 0 && { lease }) }
}
