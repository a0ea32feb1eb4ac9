/**
 * Describes a shortage in sentences.
 *
 * @module
 */

import { countText } from '@rollcall/protocol'
import { principalIn } from '../reads/history.ts'
import type { ServiceKey } from '../record/instance-key.ts'
import type { Shortage } from './shortage.ts'
import type { StatusChange } from './status-change.ts'

const NAMED_MAX = 5

export function sentencesOf(
  { env, service }: ServiceKey,
  { moment, peak, missing, others }: Shortage,
): string[] {
  const { instanceCount, upCount } = moment
  const sentences = [
    `At ${timeText(moment.atMs)}, service "${service}" had ${countText(instanceCount, 'visible instance')} in env "${env}", ${upCount} of them up.`,
  ]
  if (peak.upCount <= upCount) return [...sentences, 'It never had more around that time.']
  sentences.push(`At ${timeText(peak.atMs)}, ${peak.upCount} were up.`)
  for (const [reason, changes] of byReason(missing, moment.atMs)) {
    const verb = changes.length === 1 ? 'was' : 'were'
    sentences.push(`${changes.length} of them ${verb} ${reason}: ${namesOf(changes)}.`)
  }
  if (others > 0) sentences.push(`${countText(others, 'other instance')} replaced some of them.`)
  return sentences
}

function byReason(missing: readonly StatusChange[], momentMs: number) {
  const groups = new Map<string, StatusChange[]>()
  for (const change of missing) {
    const reason = reasonOf(change, momentMs)
    const group = groups.get(reason)
    if (group) group.push(change)
    else groups.set(reason, [change])
  }
  return groups
}

function reasonOf({ atMs, event, detail, after }: StatusChange, momentMs: number): string {
  if (atMs > momentMs) return 'not registered yet'
  if (after !== undefined) {
    const by = event.startsWith('override') ? (principalIn(detail) ?? 'an operator') : 'the client'
    return `visible with the status "${after}", which ${by} had set`
  }
  if (event === 'evicted') return 'evicted, because no renewal arrived within the ttl'
  if (event === 'cancelled') return `cancelled ${detail}`.trimEnd()
  return `hidden, because ${detail || 'no node had received a renewal'}`
}

function namesOf(changes: readonly StatusChange[]): string {
  const names = changes.slice(0, NAMED_MAX).map(({ id }) => id)
  const more = changes.length - names.length
  return names.join(', ') + (more > 0 ? ` and ${more} more` : '')
}

export function timeText(atMs: number): string {
  return new Date(atMs).toISOString()
}
