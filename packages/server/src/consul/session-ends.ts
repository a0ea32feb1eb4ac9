/**
 * Ends the sessions whose check has failed or was removed, or whose machine is gone.
 *
 * @module
 */

import { Slices } from '@rollcall/runtime'
import type { Session } from '../catalog/index.ts'
import { isLive, type InstanceKey } from '../instances/index.ts'
import { NODE_CHECKS } from './maintenance.ts'
import type { ConsulParts, DueWrite } from './parts.ts'
import { parseTie, stateIn, type Tie } from './ties.ts'

export class SessionEnds {
  readonly #parts: ConsulParts
  /** The sessions that had a broken tie in the last scan. */
  #suspects: ReadonlySet<string> = new Set()

  constructor(parts: ConsulParts) {
    this.#parts = parts
  }

  /**
   * Returns the writes that end the sessions with a broken tie. The tie must be broken in two
   * consecutive scans, because a new session can reach this node before the report that made its
   * check pass.
   */
  async look(): Promise<DueWrite[]> {
    const { catalog, clock } = this.#parts
    const slices = new Slices(clock)
    const broken = new Map<string, string>()
    for (const [text, ids] of catalog.sessions.byTie()) {
      const tie = parseTie(text)
      if (tie && this.#isBroken(tie)) for (const id of ids) broken.set(id, text)
      if (slices.isOver()) await slices.pause()
    }
    const before = this.#suspects
    this.#suspects = new Set(broken.keys())
    return [...broken].flatMap(([id, tie]) => (before.has(id) ? [() => this.#end(id, tie)] : []))
  }

  async #end(id: string, tie: string): Promise<void> {
    const { catalog, log } = this.#parts
    if (await catalog.sessions.destroy(id)) log.info({ id, tie }, 'ended a session with its check')
  }

  /** The sessions that live until a client or an operator ends them. */
  endless(): Promise<Session[]> {
    const { catalog, index } = this.#parts
    const canEnd = (text: string): boolean => {
      const tie = parseTie(text)
      if (tie?.kind !== 'alive') return tie?.kind === 'check'
      return index.nodeNamed(tie.node)?.registration.machine !== undefined
    }
    return catalog.sessions.withoutTtl(({ ties = [] }) => !ties.some(canEnd))
  }

  #isBroken(tie: Tie): boolean {
    const { catalog, index } = this.#parts
    if (tie.kind === 'node') return false
    if (tie.kind !== 'check') {
      const node = index.nodeNamed(tie.node)
      return node !== undefined && this.#hasFailed(node.key, NODE_CHECKS.alive)
    }
    const { checks = [], reported = [] } = catalog.definitions.get(tie.key)?.definition ?? {}
    const exists = [...checks, ...reported].some(({ key }) => key === tie.check)
    return !exists || this.#hasFailed(tie.key, tie.check)
  }

  /**
   * Whether a check has failed. Only the home of the instance decides, because other nodes may have
   * an old state. A check without a result has not failed: it may only have lost its state when all
   * nodes restarted.
   */
  #hasFailed(key: InstanceKey, check: string): boolean {
    const { persistent, gapToPeers } = this.#parts.instances
    const record = persistent.recordOf(key)
    const state = isLive(record) ? stateIn(record, check) : undefined
    const isFailed = state?.status === 'critical' || state?.isLapsed === true
    return isFailed && gapToPeers === undefined && persistent.renewalsOf(key).isHome
  }
}
