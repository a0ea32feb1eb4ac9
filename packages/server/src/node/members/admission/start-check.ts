/**
 * Asks the other nodes before this node opens its port, and acts on the verdict of
 * `decideAdmission`. It checks a seed that does not answer later, before this node connects to it.
 *
 * The check only reads what nodes of every release report, so it also protects those nodes.
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol'
import {
  untilAborted,
  withoutRepeats,
  type Actor,
  type ClockAndLog,
  type Logger,
} from '@rollcall/runtime'
import type { Config } from '../../../config/index.ts'
import type { ContentChanges } from '../../../engines/etcd/index.ts'
import type { NodeCertificate } from '../../../security/index.ts'
import type { OtherNodes } from '../other-nodes.ts'
import type { ClusterRecord, RecordFile } from '../records.ts'
import { readMissedChanges } from '../recovery-point.ts'
import { surveyNodes, type Survey } from '../reports.ts'
import { decideAdmission, needsCheck } from './decide-admission.ts'
import { isOfOwnCluster, type AdmissionFacts } from './facts.ts'
import { oldMajorityIn } from './recoveries.ts'

const ASK_EVERY_MS = 1_000

export interface StartCheckOptions extends ClockAndLog {
  readonly config: Pick<Config, 'peers' | 'etcdPrefix'>
  readonly cluster: Pick<RecordFile<ClusterRecord>, 'value'>
  readonly certificate: NodeCertificate | undefined
  readonly neighbours: Pick<OtherNodes, 'seeds' | 'heldSeeds'>
  /** The folder for the sockets of this node. */
  readonly sockets: string
  /** Returns the current facts; undefined if the node has no cluster. */
  readonly facts: () => AdmissionFacts | undefined
}

export class StartCheck implements Actor {
  readonly #options: StartCheckOptions
  readonly #log: Logger

  constructor(options: StartCheckOptions) {
    this.#options = options
    this.#log = withoutRepeats(options.log, options.clock)
  }

  /** Rejects with `invalid_argument` if the node must not start. Holds back the unchecked seeds. */
  async assertMayStart(): Promise<void> {
    const { config, neighbours } = this.#options
    const known = this.#options.facts()
    if (!known) return
    const facts = { ...known, ...(await this.#survey([...neighbours.seeds, ...config.peers])) }
    const missedChanges = await this.#missedChanges(facts)
    const verdict = decideAdmission('start', { ...facts, missedChanges })
    if (verdict?.kind === 'refuse') throw invalidArgument(verdict.reason)
    const checked = facts.nodes.filter((other) => isOfOwnCluster(other, facts.own))
    for (const seed of neighbours.seeds) {
      const isChecked = checked.some(({ address }) => address === seed)
      if (!isChecked && needsCheck(seed, facts)) neighbours.heldSeeds.add(seed)
    }
  }

  /** Releases each held seed when it passes. Rejects with `invalid_argument` if the node must exit. */
  async run(signal: AbortSignal): Promise<void> {
    const stopped = untilAborted(signal)
    const checks = Array.from(this.#options.neighbours.heldSeeds, (seed) =>
      this.#release(seed, signal),
    )
    await Promise.race([Promise.all(checks), stopped])
    await stopped
  }

  async #release(seed: string, signal: AbortSignal): Promise<void> {
    const { neighbours, clock } = this.#options
    while (!(await this.#mayConnect(seed))) {
      if (!(await clock.sleep(ASK_EVERY_MS, signal))) return
    }
    neighbours.heldSeeds.delete(seed)
  }

  async #mayConnect(address: string): Promise<boolean> {
    // After a move, the cluster forgets its old addresses, at which its original may still run.
    if (!this.#options.neighbours.seeds.includes(address)) return false
    const survey = await this.#survey([address])
    // The handshake with a node that has another secret fails, and logs the cause on both nodes.
    if (survey.nodes.length === 0) return survey.rejecting.length > 0
    const known = this.#options.facts()
    const verdict = known && decideAdmission('contact', { ...known, ...survey })
    if (!verdict) return true
    if (verdict.kind === 'refuse') throw invalidArgument(verdict.reason)
    this.#log.warn({ address, reason: verdict.reason }, 'cannot connect to a peer')
    return false
  }

  async #survey(addresses: readonly string[]): Promise<Survey> {
    const { cluster, certificate } = this.#options
    const { token = '', members = [] } = cluster.value ?? {}
    const survey = await surveyNodes(addresses, { token, certificate })
    const hadNoSecret = members.some(({ peerURLs }) =>
      peerURLs.some((url) => url.startsWith('http:')),
    )
    if (!certificate || !hadNoSecret) return survey
    // A new secret does not keep the member of a copy away from members that have no secret.
    const plain = await surveyNodes(survey.rejecting, { token, certificate: undefined })
    const ofCluster = plain.nodes.filter(({ identity }) => identity?.token === token)
    return { ...survey, nodes: [...survey.nodes, ...ofCluster] }
  }

  async #missedChanges(facts: AdmissionFacts): Promise<ContentChanges | undefined> {
    const addresses = oldMajorityIn(facts).map(({ address }) => address)
    if (addresses.length === 0) return undefined
    return await readMissedChanges(facts.folder, {
      ...this.#options,
      folder: this.#options.sockets,
      prefix: this.#options.config.etcdPrefix,
      addresses: () => addresses,
      place: () => ({ zone: facts.config.zone, cluster: facts.own.identity.token }),
    })
  }
}
