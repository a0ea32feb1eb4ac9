/**
 * What an explanation says about overdue heartbeats.
 *
 * @module
 */

import { zoneAndIdOf, type OverdueInstance, type OverdueList } from '@rollcall/protocol'
import type { PlaneCore } from '../plane-core.ts'
import type { Entry } from '../table/entry.ts'

const NONE: OverdueList = { count: 0, instances: [], unanswered: [] }
const BACKLOG =
  ' This node is still receiving a backlog of changes, which may show that another node gets its heartbeats. It waits up to ten minutes for that backlog before it hides the instance.'

export class OverdueText {
  readonly #list: OverdueList
  readonly #byPlace: ReadonlyMap<string, OverdueInstance>
  readonly #wallMs: number
  readonly #isCatchingUp: boolean

  constructor(list: OverdueList | undefined, { options, neighbours }: PlaneCore) {
    this.#list = list ?? NONE
    this.#byPlace = new Map(this.#list.instances.map((one) => [zoneAndIdOf(one), one]))
    this.#wallMs = options.clock.wallMs()
    this.#isCatchingUp = neighbours.isCatchingUp
  }

  of(entry: Entry): OverdueInstance | undefined {
    const isExpected = entry.isShown() && entry.heldSinceMs === 0 && !entry.homeZone
    return isExpected ? this.#byPlace.get(zoneAndIdOf(entry)) : undefined
  }

  /** Returns the sentences that follow the verdict on `entry`, each after a space. */
  sentences(entry: Entry): string {
    const { count, instances, unanswered } = this.#list
    const own = this.of(entry)
    const shown = own ?? instances[0]
    const several = count > 1 ? ` ${count} instances have overdue heartbeats.` : ''
    const silent = unanswered.map((node) => `"${node}"`).join(', ')
    const doubt =
      silent === ''
        ? ''
        : ` Heartbeats may have stopped unnoticed: they go to node ${silent}, which gave no answer about them.`
    if (!shown) return doubt
    const advice = own
      ? ' Check whether its process still runs, and whether its log shows refused requests.'
      : ''
    return `${several} ${this.#silence(shown)}${advice}${doubt}`
  }

  #silence({ id, lastRenewedAt, expiresAt }: OverdueInstance): string {
    const since =
      lastRenewedAt === undefined
        ? 'since the node that received them became unreachable or restarted'
        : `for ${secondsText(this.#wallMs - lastRenewedAt)}`
    const leftMs = expiresAt - this.#wallMs
    const end = leftMs > 0 ? `ends in ${secondsText(leftMs)}` : 'has ended'
    const backlog = lastRenewedAt === undefined && this.#isCatchingUp ? BACKLOG : ''
    return `No heartbeat of "${id}" has been accepted ${since}, and its ttl ${end}.${backlog}`
  }
}

function secondsText(ms: number): string {
  return `${Math.max(0, Math.round(ms / 1_000))} s`
}
