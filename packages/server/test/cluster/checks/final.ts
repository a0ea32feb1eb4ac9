/**
 * The records and the visible instances of every node at one time, as text for comparisons.
 *
 * @module
 */

import { instanceKeyOf } from '../../../src/instances/table/entry.ts'
import {
  effectiveStatus,
  isLive,
  type InstanceRecord,
} from '../../../src/instances/record/record.ts'
import type { Stamp } from '../../../src/instances/record/stamp.ts'
import type { Final } from '../world/history.ts'
import type { WorldView } from '../world/watchers.ts'

/** Prefix of services whose instances are not checked individually. */
export const BULK = 'bulk'

export function takeFinal(world: WorldView): Final {
  const records = new Map<string, Map<string, string>>()
  const shown = new Map<string, Map<string, string>>()
  const sizes = new Map<string, number>()
  const roots = new Map<string, string>()
  const outbox = new Map<string, number>()
  for (const [name, { process }] of world.nodes) {
    if (!process || !world.isServing(name)) continue
    const held = new Map<string, string>()
    const visible = new Map<string, string>()
    for (const entry of process.plane.core.table.entries()) {
      const { service, id } = instanceKeyOf(entry)
      // The digests cover these instances.
      if (service.startsWith(BULK)) continue
      held.set(`${service} ${id}`, textOf(entry.record))
      if (entry.isShown()) visible.set(`${service} ${id}`, effectiveStatus(entry.record))
    }
    records.set(name, held)
    shown.set(name, visible)
    sizes.set(name, process.plane.core.digest.records)
    roots.set(name, process.plane.core.digest.root.join())
    for (const link of process.replicator.routes.links.values()) {
      if (link.connected) outbox.set(`${name} ${link.node}`, link.outbox.size)
    }
  }
  return { records, shown, sizes, roots, outbox }
}

/** The part of a record on which all nodes must agree. For an ended life, only its end. */
function textOf(record: InstanceRecord): string {
  const { life, content, override } = record
  const parts: (string | number | boolean)[] = []
  if (life) {
    parts.push(stamp(life.lifetime), stamp(life.lifeVersion), life.cancelled, life.evicted)
    parts.push(`${life.home.node}#${life.home.inc}`)
  }
  if (content && isLive(record))
    parts.push(stamp(content.lifetime), stamp(content.contentVersion), content.unknownFacts.join())
  if (override) parts.push(stamp(override.over), String(override.value))
  return parts.join(' ')
}

function stamp({ at, by }: Stamp): string {
  return `${at}@${by.node}#${by.inc}`
}
