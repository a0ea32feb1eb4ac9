/**
 * Finds out which etcd members are running. etcd itself does not report this, so each member is
 * probed.
 *
 * A member may advertise an address that is unreachable from this network, or that belongs to
 * another process here (`localhost`). So an address that does not respond says nothing about a
 * member, unless the member has responded there before or the operator has configured the address.
 *
 * @module
 */

import type { Actor, Clock } from '@rollcall/runtime'
import type { EngineMember } from '../../catalog/engine.ts'
import { Endpoint, type EtcdTls } from './client/endpoint.ts'
import { EtcdFailure } from './client/etcd-failure.ts'
import type { EtcdMember } from './client/messages.ts'
import { METHODS } from './client/methods.ts'

/**
 * A member counts as failed after `fails` unanswered probes, since a single miss can be a short
 * stall.
 */
export const PROBES = { everyMs: 1_000, withinMs: 1_000, fails: 2 } as const

export interface MemberProbesOptions {
  /** The configured endpoints. */
  readonly endpoints: readonly string[]
  readonly tls?: EtcdTls
  readonly clock: Clock
  /** The members as etcd last reported them. */
  readonly members: () => readonly EtcdMember[]
}

interface Probe {
  readonly endpoint: Endpoint
  /** The member that has answered at this address. */
  memberId: string | undefined
  /** Consecutive calls without an answer. */
  fails: number
}

export class MemberProbes implements Actor {
  readonly #options: MemberProbesOptions
  readonly #probes = new Map<string, Probe>()

  constructor(options: MemberProbesOptions) {
    this.#options = options
  }

  async run(signal: AbortSignal): Promise<void> {
    try {
      do {
        this.#follow()
        await Promise.all(Array.from(this.#probes.values(), ask))
      } while (await this.#options.clock.sleep(PROBES.everyMs, signal))
    } finally {
      for (const { endpoint } of this.#probes.values()) endpoint.close()
      this.#probes.clear()
    }
  }

  /** The members with the state of each. */
  view(): EngineMember[] {
    return this.#options.members().map((member) => presentMember(member, this.#stateOf(member)))
  }

  #stateOf(member: EtcdMember): EngineMember['state'] {
    const own = Array.from(this.#probes.values()).filter((probe) => this.#isOf(probe, member))
    if (own.length === 0) return 'unknown'
    return own.some(({ fails }) => fails < PROBES.fails) ? 'running' : 'failed'
  }

  #isOf({ endpoint: { url }, memberId }: Probe, { ID, clientURLs }: EtcdMember): boolean {
    if (memberId !== undefined) return memberId === ID
    return this.#options.endpoints.includes(url) && clientURLs.includes(url)
  }

  /** Adds the addresses of new members, and closes those of removed members. */
  #follow(): void {
    const { endpoints, tls, clock, members } = this.#options
    const advertised = members().flatMap(({ clientURLs }) => clientURLs)
    const urls = new Set([...endpoints, ...advertised.filter(isUsable)])
    for (const [url, { endpoint }] of this.#probes) {
      if (urls.has(url)) continue
      endpoint.close()
      this.#probes.delete(url)
    }
    for (const url of urls) {
      if (this.#probes.has(url)) continue
      const endpoint = new Endpoint({ url, tls, clock })
      this.#probes.set(url, { endpoint, memberId: undefined, fails: 0 })
    }
  }
}

export function presentMember(
  { ID, name, isLearner, peerURLs }: EtcdMember,
  state: EngineMember['state'],
): EngineMember {
  const address = (peerURLs[0] ?? '').replace(/^https?:\/\//, '')
  return { id: formatEtcdId(ID), name, address, hasVote: !isLearner, state }
}

/**
 * Probes one address. Sends no token, since the address may belong to another process. A rejection
 * also counts as a response.
 */
async function ask(probe: Probe): Promise<void> {
  try {
    const { header } = await probe.endpoint.call(METHODS.status, {}, { timeoutMs: PROBES.withinMs })
    probe.memberId = header?.member_id
    probe.fails = 0
  } catch (error) {
    if (!(error instanceof EtcdFailure)) throw error
    probe.fails = error.kind === 'no_answer' ? probe.fails + 1 : 0
  }
}

function isUsable(url: string): boolean {
  return /^https?:/.test(url) && URL.canParse(url)
}

/** Formats the id of a member or a cluster as etcd's own tools do. */
export function formatEtcdId(id: string): string {
  return BigInt(id).toString(16)
}
