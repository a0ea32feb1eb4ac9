/**
 * Finds the instances of the zone whose heartbeats are overdue. Heartbeats are not replicated, so
 * the node asks the homes of the instances.
 *
 * @module
 */

import type { OverdueInstance, OverdueList } from '@rollcall/protocol'
import { getOrAdd, Slices, type Clock } from '@rollcall/runtime'
import {
  serviceKeyText,
  type InstancePlane,
  type ServiceKey,
  type Silence,
} from '../../instances/index.ts'
import type { NodeShares, Topic } from '../calls/node-shares.ts'

export interface OverdueOptions {
  readonly instances: Pick<InstancePlane, 'serviceKeys' | 'snapshot' | 'heard'>
  readonly shares: Pick<NodeShares, 'topic'>
  readonly clock: Clock
}

export interface OverdueQuery extends ServiceKey {
  readonly zone?: string | undefined
  readonly id?: string | undefined
}

export interface OverdueService extends ServiceKey, Pick<OverdueList, 'count' | 'instances'> {}

/** The question to a node. Without `only`, it covers all services. */
interface Question {
  readonly only?: OverdueQuery
}

/** What one node knows of a service. */
interface Share extends ServiceKey {
  count: number
  readonly instances: (Silence & Pick<OverdueInstance, 'zone' | 'id'>)[]
}

interface Survey {
  readonly services: readonly OverdueService[]
  readonly unanswered: readonly string[]
}

const ANSWER_WITHIN_MS = 1_000
/**
 * The maximum number of instances, and of services, in an answer. Even with the longest names, the
 * answer then fits into a message.
 */
const LISTED_MAX = 5_000
/** The maximum number of instances of each service in an answer about all services. */
const SAMPLES_MAX = 100
/**
 * The maximum number of concurrent surveys that ask other nodes, because each opens a connection to
 * each home. Further surveys use only this node's data.
 */
const SURVEYS_MAX = 64

export class OverdueHeartbeats {
  readonly #options: OverdueOptions
  readonly #topic: Topic<Question, readonly Share[]>
  /** The surveys in progress. Identical concurrent questions share one survey. */
  readonly #running = new Map<string, Promise<Survey>>()

  constructor(options: OverdueOptions) {
    this.#options = options
    this.#topic = options.shares.topic('overdue-heartbeats', ANSWER_WITHIN_MS, (asked: Question) =>
      this.#scan(asked),
    )
  }

  async of({ env, service, zone, id }: OverdueQuery): Promise<OverdueList> {
    const { services, unanswered } = await this.#shared({ only: { env, service, zone, id } })
    const { count = 0, instances = [] } = services[0] ?? {}
    return { count, instances, unanswered: [...unanswered] }
  }

  /** Returns the services that have an overdue instance. */
  async all(): Promise<readonly OverdueService[]> {
    return (await this.#shared({})).services
  }

  #shared(question: Question): Promise<Survey> {
    const text = JSON.stringify(question)
    const survey = () => this.#survey(question).finally(() => this.#running.delete(text))
    return getOrAdd(this.#running, text, survey)
  }

  async #survey(question: Question): Promise<Survey> {
    const homes = new Set<string>()
    const own = await this.#scan(question, homes)
    const asked = this.#running.size > SURVEYS_MAX ? [] : homes
    const { answers } = await this.#topic.askAll(question, asked)
    const wallMs = this.#options.clock.wallMs()
    const services = new Map<string, OverdueService>()
    for (const { env, service, count, instances } of [own, ...answers.values()].flat()) {
      const text = serviceKeyText({ env, service })
      const sum = getOrAdd(services, text, () => ({ env, service, count: 0, instances: [] }))
      sum.count += count
      const room = limitOf(question) - sum.instances.length
      sum.instances.push(...instances.slice(0, room).map((one) => atWallTime(one, wallMs)))
    }
    const unanswered = [...homes].filter((node) => !answers.has(node)).sort()
    return { services: [...services.values()], unanswered }
  }

  /**
   * Finds the overdue instances that this node knows of. The asking node passes `homes`, into which
   * the scan puts the other nodes that must be asked.
   */
  async #scan(question: Question, homes?: Set<string>): Promise<Share[]> {
    const { instances, clock } = this.#options
    const { only } = question
    const slices = new Slices(clock)
    const shares: Share[] = []
    let room = LISTED_MAX
    for (const { env, service } of only ? [only] : instances.serviceKeys()) {
      const share: Share = { env, service, count: 0, instances: [] }
      for (const shown of instances.snapshot(share).own) {
        const { zone, id } = shown
        const isAsked = (only?.id ?? id) === id && (only?.zone ?? zone) === zone
        const heard = isAsked ? instances.heard(shown) : undefined
        if (heard === 'elsewhere') homes?.add(shown.record.life.home.node)
        // Every node knows the instances of a lost home, so only the asking node counts them.
        else if (heard && (homes || heard.forMs !== undefined)) {
          share.count += 1
          if (share.count <= Math.min(room, limitOf(question))) {
            share.instances.push({ zone, id, ...heard })
          }
        }
        if (slices.isOver()) await slices.pause()
      }
      room -= share.instances.length
      if (share.count > 0 && shares.push(share) === LISTED_MAX) break
      if (slices.isOver()) await slices.pause()
    }
    return shares
  }
}

function limitOf({ only }: Question): number {
  return only ? LISTED_MAX : SAMPLES_MAX
}

function atWallTime(
  { zone, id, forMs, leftMs }: Share['instances'][number],
  wallMs: number,
): OverdueInstance {
  const last = forMs === undefined ? {} : { lastRenewedAt: Math.round(wallMs - forMs) }
  return { zone, id, ...last, expiresAt: Math.round(wallMs + leftMs) }
}
