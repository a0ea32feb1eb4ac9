/**
 * Finds the mirrors that have stopped or are failing. Each `rollcall mirror` registers itself about
 * twice a minute, and its instance remains when the process exits.
 *
 * @module
 */

import { MIRROR_KEYS, MIRROR_SERVICE } from '@rollcall/protocol'
import { wallMsOf, type ShownInstance } from '../../instances/index.ts'

/**
 * A mirror counts as silent after this time. It is longer than a slow mirror needs to report a
 * problem, and shorter than the default ttl of the mirror's copies.
 */
export const MIRROR_SILENT_MS = 180_000
/** Nacos removes copies after 3 minutes without a heartbeat, whatever their ttl. */
const NACOS_SILENT_MS = 120_000

export function mirrorRisks(mirrors: readonly ShownInstance[], nowMs: number): string[] {
  return mirrors.flatMap((mirror) => {
    const { metadata, status, statusReason } = mirror.record.content
    const silentMs = metadata[MIRROR_KEYS.system] === 'nacos' ? NACOS_SILENT_MS : MIRROR_SILENT_MS
    const isSilent = nowMs - reportedAtMsOf(mirror) > silentMs
    if (status === 'up' && !isSilent) return []
    if (mirrors.some((other) => replaces(other, mirror))) return []
    const command = JSON.stringify(`${nameOf(mirror)} ${metadata[MIRROR_KEYS.scope] ?? ''}`.trim())
    const successMs = Date.parse(metadata[MIRROR_KEYS.lastSuccess] ?? '')
    const since = Number.isNaN(successMs) ? 'its start' : new Date(successMs).toISOString()
    const failure = `The mirror ${command} has had no successful round since ${since}, so its copies may be outdated.`
    if (!isSilent) return `${failure} It reports: ${statusReason.replaceAll(/\s/g, ' ')}`
    return `${failure} It no longer reports; start it, or read its log. If you have stopped it on purpose, run "rollcall cancel ${MIRROR_SERVICE} ${mirror.id}".`
  })
}

/**
 * Whether `later` is a restart of `earlier`. A mirror that is restarted with other options
 * registers a new instance. That instance has the same name, and begins at about the time of the
 * old instance's last report. Mirrors that were started together do not replace each other.
 */
function replaces(later: ShownInstance, earlier: ShownInstance): boolean {
  const startMs = later.record.content.registeredAtMs
  return (
    nameOf(later) === nameOf(earlier) &&
    startMs - earlier.record.content.registeredAtMs > MIRROR_SILENT_MS &&
    Math.abs(startMs - reportedAtMsOf(earlier)) <= MIRROR_SILENT_MS
  )
}

function nameOf({ record: { content } }: ShownInstance): string {
  const { system, name } = MIRROR_KEYS
  return `rollcall mirror ${content.metadata[system]} --name ${content.metadata[name]}`
}

/**
 * Returns when a mirror last reported. The time comes from the clock of a node, so the mirror's
 * clock does not matter.
 */
function reportedAtMsOf({ record }: ShownInstance): number {
  return wallMsOf(record.content.contentVersion)
}
