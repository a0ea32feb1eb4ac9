/**
 * The queues for one use of elections, such as all locks. Each use has a separate set of names.
 *
 * The first candidate of a queue stays first until it leaves the queue, so even a stale view never
 * shows two different first candidates with the same token.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol/errors'
import type { CatalogCore } from '../catalog-core.ts'
import { QUEUE_PREFIXES } from '../key-schema.ts'
import { unavailable } from '../refusals.ts'
import type { Candidacy } from './election-table.ts'
import type {
  CampaignAnswer,
  CampaignRequest,
  CandidateWritten,
  Elections,
  ResignRequest,
  ProclaimRequest,
} from './elections.ts'

export interface QueueUse {
  /** What error messages call a queue of this kind. */
  readonly noun: 'lock' | 'election'
  /** The error for a candidate that is not in the queue with its token. */
  readonly notHolder: (place: Omit<QueuePlace, 'lease'>) => RegistryError
}

/** A candidate in a queue. */
export interface QueuePlace {
  readonly name: string
  readonly candidate: string
  readonly lease: number
  readonly token: number
}

/** A queue that is not empty. */
export interface QueueSummary {
  readonly name: string
  readonly first: Candidacy
  /** The number of candidates behind the first. */
  readonly waiting: number
}

export class Queues {
  readonly #core: CatalogCore
  readonly #use: QueueUse
  readonly #prefix: string
  protected readonly elections: Elections

  constructor(core: CatalogCore, elections: Elections, use: QueueUse) {
    this.#core = core
    this.#use = use
    this.#prefix = QUEUE_PREFIXES[use.noun]
    this.elections = elections
  }

  /** Adds a candidate to a queue. Rejects like `Elections.campaign`. */
  enter(request: CampaignRequest): Promise<CampaignAnswer> {
    return this.elections.campaign(this.stored(request))
  }

  /** Removes a candidate from its queue. Rejects with `not_holder` if it is not there. */
  async leave(request: ResignRequest): Promise<CandidateWritten> {
    return this.mustBeDone(request, await this.elections.resign(this.stored(request)))
  }

  /**
   * Whether the candidate is still waiting: it may become first in the queue, but is not first in
   * this view.
   */
  isWaiting({ name, token }: Pick<QueuePlace, 'name' | 'token'>): boolean {
    if (this.#core.view.revision < token) return true
    return this.queue(name).findIndex((one) => one.token === token) > 0
  }

  /**
   * Returns how many candidates are ahead. Throws `lease_lost` or `not_holder` if the candidate has
   * left the queue.
   */
  position(place: QueuePlace): number {
    const { name, candidate, lease, token } = place
    const position = this.queue(name).findIndex((one) => one.token === token)
    if (position >= 0) return position
    const { noun, notHolder } = this.#use
    if (this.#core.view.revision < token) {
      throw unavailable(`This node does not have the queue of the ${noun} yet; try again.`)
    }
    if (!this.#core.tables.leases.get(lease)) {
      const message = `Lease ${lease} has ended, so "${candidate}" has left the queue of ${noun} "${name}"; start again with a new lease.`
      throw new RegistryError('lease_lost', message, { details: { lease } })
    }
    throw notHolder(place)
  }

  /** Returns the candidates in the view, in their order. */
  queue(name: string): readonly Candidacy[] {
    return this.elections.queue(this.#prefix + name)
  }

  /** Returns the candidate in the view that leads, or holds the lock. */
  first(name: string): Candidacy | undefined {
    return this.queue(name)[0]
  }

  /** Returns the queues that are not empty, sorted by name. */
  list(query: {
    readonly namePrefix: string
    /** The last name of the previous page. */
    readonly after: string | undefined
    readonly limit: number
    /** Filters the queues by name. Default: all queues. */
    readonly among?: ((name: string) => boolean) | undefined
  }): { readonly queues: readonly QueueSummary[]; readonly more: boolean } {
    const { namePrefix, after, limit, among } = query
    const prefix = this.#prefix
    const queues: QueueSummary[] = []
    for (const [stored, queue] of this.#core.tables.elections.from(
      prefix + (after ?? namePrefix),
    )) {
      if (!stored.startsWith(prefix + namePrefix)) break
      const name = stored.slice(prefix.length)
      const [first] = queue
      if (name === after || !first || among?.(name) === false) continue
      if (queues.length === limit) return { queues, more: true }
      queues.push({ name, first, waiting: queue.length - 1 })
    }
    return { queues, more: false }
  }

  /** Calls `listener` after each change of the queue in the view. */
  subscribe(name: string, listener: () => void): () => void {
    return this.elections.subscribe(this.#prefix + name, listener)
  }

  protected stored<Request extends { readonly name: string }>(request: Request): Request {
    return { ...request, name: this.#prefix + request.name }
  }

  protected mustBeDone(request: ResignRequest, written: CandidateWritten): CandidateWritten {
    if (written.done) return written
    throw this.#use.notHolder(request)
  }
}

/** The elections of users. The first candidate in the queue leads, and publishes a value. */
export class Leaders extends Queues {
  constructor(core: CatalogCore, elections: Elections) {
    super(core, elections, {
      noun: 'election',
      notHolder: ({ name, candidate, token }) => {
        const message = `"${candidate}" does not lead "${name}" with token ${token}; stop what only the leader may do, and campaign again.`
        return new RegistryError('not_holder', message, { details: { name, candidate, token } })
      },
    })
  }

  /** Changes the value of the leader. Rejects with `not_holder` if the candidate does not lead. */
  async proclaim(request: ProclaimRequest): Promise<CandidateWritten> {
    return this.mustBeDone(request, await this.elections.proclaim(this.stored(request)))
  }
}

/** Locks. The candidates are owners, and the first one in the queue holds the lock. */
export class Locks extends Queues {
  constructor(core: CatalogCore, elections: Elections) {
    super(core, elections, {
      noun: 'lock',
      notHolder: ({ name, candidate: owner, token }) => {
        const message = `"${owner}" does not hold lock "${name}" with token ${token}; stop what the lock protects, and acquire it again.`
        return new RegistryError('not_holder', message, { details: { name, owner, token } })
      },
    })
  }

  /** Acquires a lock that has no queue. Otherwise rejects with `lock_held`, and writes nothing. */
  enterIfFree(request: CampaignRequest): Promise<CampaignAnswer> {
    return this.enter({ ...request, unlessLed: (holder) => lockHeld(request.name, holder) })
  }

  /** Returns the error for a lock that another owner holds. */
  held(name: string): RegistryError {
    return lockHeld(name, this.first(name))
  }
}

function lockHeld(name: string, holder: Candidacy | undefined): RegistryError {
  const by = holder ? `"${holder.candidate}" holds lock "${name}"` : `Lock "${name}" was held`
  const message = `${by}; wait until it is free, or try again later.`
  const details = { owner: holder?.candidate ?? null, token: holder?.token ?? null }
  return new RegistryError('lock_held', message, { details })
}
