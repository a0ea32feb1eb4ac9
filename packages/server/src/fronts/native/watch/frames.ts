/**
 * Events of a revision as bytes. A frame is encoded once and written to all its watchers.
 *
 * @module
 */

import { idLine } from '../../../http/event-stream.ts'
import type { TopicFrame } from './topic.ts'

/** Joins the events of one revision. Only the last has an id, since a client may resume only after it. */
export function withRevision(
  events: readonly [Buffer, ...Buffer[]],
  revision: number,
  changes: number,
): TopicFrame {
  const [event = events[0]] = events.slice(-1)
  const earlier = events.slice(0, -1)
  return {
    ...(earlier.length > 0 && { earlier: Buffer.concat(earlier) }),
    event,
    eventWithId: Buffer.concat([...earlier, idLine(String(revision)), event]),
    changes,
    revision,
  }
}

/** Joins frames, so that each watcher needs only one write. */
export function joinFrames(frames: readonly TopicFrame[]): TopicFrame | undefined {
  const last = frames.at(-1)
  if (!last || frames.length === 1) return last
  const events = frames.flatMap(({ earlier, event }) => (earlier ? [earlier, event] : [event]))
  return {
    ...last,
    earlier: Buffer.concat(events.slice(0, -1)),
    eventWithId: Buffer.concat(frames.map(({ eventWithId }) => eventWithId)),
    changes: frames.reduce((sum, { changes }) => sum + changes, 0),
  }
}
