/**
 * Finds out which members are running, in a cluster whose nodes run the members. Other nodes cannot
 * reach such a member's client socket, so each member is probed at its raft port.
 *
 * @module
 */

import { Agent as PlainAgent } from 'node:http'
import { Agent as SecureAgent } from 'node:https'
import { LinkedSignal, type Actor, type Clock } from '@rollcall/runtime'
import type { EngineMember } from '../../../catalog/engine.ts'
import { presentMember, PROBES } from '../member-probes.ts'
import type { EtcdMember } from '../client/messages.ts'
import { isRunningAt, type RaftTls } from './raft-api.ts'

export interface RaftProbesOptions {
  /** Undefined if the members do not use TLS. */
  readonly tls: RaftTls | undefined
  readonly clock: Clock
  /** The members as etcd last reported them. */
  readonly members: () => readonly EtcdMember[]
}

export class RaftProbes implements Actor {
  readonly #options: RaftProbesOptions
  readonly #agent: PlainAgent | SecureAgent
  /** The number of consecutive unanswered probes, by member id. */
  readonly #fails = new Map<string, number>()

  constructor(options: RaftProbesOptions) {
    this.#options = options
    this.#agent = new (options.tls ? SecureAgent : PlainAgent)({ keepAlive: true })
  }

  async run(signal: AbortSignal): Promise<void> {
    const { clock, members } = this.#options
    try {
      do {
        const asked = members().filter(({ name }) => name !== '')
        const answers = await Promise.all(asked.map((member) => this.#answers(member, signal)))
        const before = new Map(this.#fails)
        this.#fails.clear()
        for (const [at, { ID }] of asked.entries()) {
          this.#fails.set(ID, answers[at] === true ? 0 : (before.get(ID) ?? 0) + 1)
        }
      } while (await clock.sleep(PROBES.everyMs, signal))
    } finally {
      this.#agent.destroy()
    }
  }

  /** The members with the state of each. */
  view(): EngineMember[] {
    return this.#options.members().map((member) => presentMember(member, this.#stateOf(member)))
  }

  async #answers(member: EtcdMember, stop: AbortSignal): Promise<boolean> {
    const { tls, clock } = this.#options
    using limited = new LinkedSignal(stop)
    limited.limit(clock, PROBES.withinMs, new Error('The member did not answer.'))
    return await isRunningAt(member, { tls, agent: this.#agent, signal: limited.signal })
  }

  #stateOf({ ID }: EtcdMember): EngineMember['state'] {
    const fails = this.#fails.get(ID)
    if (fails === undefined) return 'unknown'
    return fails < PROBES.fails ? 'running' : 'failed'
  }
}
