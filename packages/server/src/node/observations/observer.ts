/**
 * Collects what this node observes of itself and of the other nodes. `@rollcall/protocol/diagnosis`
 * draws the conclusions.
 *
 * @module
 */

import type { NodeObservations, ObservedPeer } from '@rollcall/protocol'
import { untilAborted, type Actor, type Clock } from '@rollcall/runtime'
import { tryPort } from '@rollcall/runtime/try-port'
import type { Shortfalls } from '../../bridges/index.ts'
import type { Catalog } from '../../catalog/index.ts'
import { sharedOptionsOf, type Config } from '../../config/index.ts'
import type { Readiness } from '../../http/readiness.ts'
import type { InstancePlane } from '../../instances/index.ts'
import type { ClusterNode, ClusterView } from '../../operations/cluster-view.ts'
import type { MemberCatalog } from '../members/index.ts'
import { clientPortsOf } from './client-ports.ts'
import { Durations } from './durations.ts'
import { kernelId } from './kernel-id.ts'
import { expectedPeersOf, linkTargetsOf, type TargetSources } from './link-targets.ts'
import { LinkWatch } from './link-watch.ts'
import { withoutRecovery } from './without-recovery.ts'

export interface ObserverParts extends TargetSources {
  readonly config: Config
  readonly cluster: Pick<ClusterView, 'members' | 'status'>
  readonly members: MemberCatalog | undefined
  readonly instances: Pick<InstancePlane, 'stats'>
  readonly catalog: Pick<Catalog, 'status'>
  readonly readiness: Pick<Readiness, 'reasons'>
  readonly shortfalls: Pick<Shortfalls, 'of'>
  /** The address that this node advertises. */
  readonly url: () => string
  readonly clock: Clock
}

/** A report without the parts that need the disk or a scan of the registry. */
export type ClusterObservations = Omit<NodeObservations, 'checks' | 'risks' | 'notes' | 'backups'>

const SAMPLE_EVERY_MS = 5_000
const REFUSED_CLIENTS_MAX = 50

export class Observer implements Actor {
  readonly #parts: ObserverParts
  readonly #links: LinkWatch
  readonly #durations: Durations
  readonly #startedMs: number
  readonly #fixed: Pick<
    NodeObservations,
    'node' | 'zone' | 'startedAt' | 'kernel' | 'seeds' | 'options'
  >

  constructor(parts: ObserverParts) {
    const { config, clock } = parts
    this.#parts = parts
    this.#links = new LinkWatch({ targets: () => linkTargetsOf(parts), tryPort, clock })
    this.#durations = new Durations(clock)
    this.#startedMs = clock.monotonicMs()
    this.#fixed = {
      node: config.id,
      zone: config.zone,
      startedAt: Math.round(clock.wallMs()),
      kernel: kernelId(),
      seeds: [...config.join, ...config.peers],
      options: sharedOptionsOf(config),
    }
  }

  /** Samples in the background, so that a report can say how long a state has lasted. */
  async run(signal: AbortSignal): Promise<void> {
    // A stop does not wait for a port that does not answer.
    await Promise.race([this.#watch(signal), untilAborted(signal)])
  }

  /** Tries the ports of the other nodes first, which takes less than three seconds. */
  async fresh(): Promise<ClusterObservations> {
    await this.#links.refresh()
    return this.latest()
  }

  /** Uses the last attempts, and so needs no other node. */
  latest(): ClusterObservations {
    const { config, members, instances, shortfalls, clock } = this.#parts
    this.#sample()
    return {
      ...this.#fixed,
      url: this.#parts.url(),
      clientPorts: clientPortsOf(config),
      upMs: Math.round(clock.monotonicMs() - this.#startedMs),
      peers: expectedPeersOf(this.#parts).map((peer) => this.#peerOf(peer)),
      mistakes: (members?.neighbours.misconfigured ?? []).map(({ id, message }) => ({
        ...(id !== undefined && { id }),
        message,
      })),
      unready: this.#unready().map((one) => ({
        ...one,
        forMs: this.#durations.of(`unready ${one.part}`) ?? 0,
      })),
      catalog: this.#catalog(),
      instances: {
        count: instances.stats().live,
        max: config.limits.instancesMax,
        unchangedForMs: this.#durations.of('digest') ?? 0,
      },
      refusedClients: shortfalls.of('unauthenticated').slice(0, REFUSED_CLIENTS_MAX),
    }
  }

  async #watch(signal: AbortSignal): Promise<void> {
    while (await this.#parts.clock.sleep(SAMPLE_EVERY_MS, signal)) {
      this.#sample()
      await this.#links.refreshIfDue()
    }
  }

  #sample(): void {
    const { cluster } = this.#parts
    const differing = cluster.members().filter(({ digestEqual }) => digestEqual === false)
    this.#durations.sample([
      ['digest', cluster.status().root],
      ...differing.map(({ id }) => [`differs ${id}`, ''] as const),
      ...this.#unready().map(({ part }) => [`unready ${part}`, ''] as const),
    ])
  }

  #unready(): { readonly part: string; readonly reason: string }[] {
    const { readiness, members } = this.#parts
    const absence = members?.absence
    return [
      ...readiness.reasons(),
      ...(absence ? [{ part: 'member', reason: withoutRecovery(absence.reason) }] : []),
    ]
  }

  #peerOf(peer: ClusterNode): ObservedPeer {
    const { id, address, lag, clockOffsetMs } = peer
    const [http, raft] = [this.#links.of(id, 'http'), this.#links.of(id, 'raft')]
    const differsForMs = this.#durations.of(`differs ${id}`)
    const state = stateOf(peer)
    return {
      id,
      url: address && `${peer.scheme}://${address}`,
      state,
      ...(http && { http }),
      ...(raft && { raft }),
      lagMs: lag,
      ...(differsForMs !== undefined && { differsForMs }),
      ...(clockOffsetMs !== undefined &&
        state === 'heard' && { clockOffsetMs: Math.round(clockOffsetMs) }),
    }
  }

  #catalog(): NodeObservations['catalog'] {
    const { catalog, members } = this.#parts
    const { engine, state, reason = 'it is still being read.', cluster } = catalog.status()
    const own = {
      engine,
      ...(state !== 'ok' && { problem: `The catalog is ${state}: ${withoutRecovery(reason)}` }),
    }
    const revisionBase = cluster?.revisionBase
    if (!members)
      return {
        ...own,
        voters: [],
        ...(revisionBase !== undefined && { revisionBase }),
      }
    const leader = cluster?.members.find(({ id }) => id === cluster.leader)?.name
    return {
      ...own,
      ...(members.identity && { token: members.identity.token }),
      // A member has no name before its first start.
      voters: members.voters.filter((id) => id !== ''),
      ...(leader !== undefined && { leader }),
      ...(members.local && { member: members.local.view.state }),
    }
  }
}

function stateOf({ state, hasLeft }: ClusterNode): ObservedPeer['state'] {
  if (state === 'alive') return 'heard'
  return hasLeft === true ? 'stopped' : 'unheard'
}
