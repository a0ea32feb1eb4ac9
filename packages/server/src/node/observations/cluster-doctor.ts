/**
 * Collects the reports of all nodes of the site, and draws the conclusions from them.
 *
 * @module
 */

import type { ClusterDiagnosis, NodeObservations, UnexaminedNode } from '@rollcall/protocol'
import { conclude } from '@rollcall/protocol/diagnosis'
import type { NodeShares, Topic } from '../../bridges/index.ts'

export interface ClusterDoctorOptions {
  readonly shares: Pick<NodeShares, 'topic'>
  /** Returns the report of this node. */
  readonly observe: () => Promise<NodeObservations>
  /** The ids of the other nodes. */
  readonly peers: () => readonly string[]
}

/** A node needs almost three seconds for its report if a port does not answer. */
const REPORT_WITHIN_MS = 6_000

export class ClusterDoctor {
  readonly #options: ClusterDoctorOptions
  readonly #topic: Topic<null, NodeObservations>

  constructor(options: ClusterDoctorOptions) {
    this.#options = options
    this.#topic = options.shares.topic('observations', REPORT_WITHIN_MS, options.observe)
  }

  async diagnose(): Promise<ClusterDiagnosis> {
    const { observe, peers } = this.#options
    const ids = peers()
    const [own, { answers, failures }] = await Promise.all([
      observe(),
      this.#topic.askAll(null, ids),
    ])
    const observations = [own, ...ids.flatMap((id) => answers.get(id) ?? [])]
    const unexamined = Array.from(failures, ([node, reason]): UnexaminedNode => ({ node, reason }))
    return { node: own.node, ...conclude({ observations, unexamined }), observations, unexamined }
  }
}
