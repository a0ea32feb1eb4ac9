/**
 * Chooses the id of one running program and keeps it, although other processes may want the same id.
 * The registrar sends the requests.
 *
 * Every node accepts every write, so an id cannot be reserved: the last process takes it. The
 * process that has lost the id resolves the conflict. If the winner has other addresses, it is a
 * different instance, and the loser moves to its next id. Otherwise the winner is a successor, and
 * the loser waits until the id is free.
 *
 * @module
 */

import { isAgentListener, type Instance, type RegistryError } from '@rollcall/protocol'
import { LinkedSignal, type ClockAndLog } from '@rollcall/runtime'
import { unlessAbsent } from '../catalog/catalog-calls.ts'
import type { RollcallClient } from '../client.ts'
import { defined, type InstanceAt, type Where } from '../http/paths.ts'
import { mayPass } from '../http/problems.ts'
import { factsOf, outcomeOf, supersededBy } from '../registrar/registrar-calls.ts'
import { instanceKey, type Body, type Registration } from '../registrar/registrar-state.ts'
import type { Registrar } from '../registrar/registrar.ts'
import { withMachine } from './defaults.ts'

/**
 * The delays before checks that this process still has the id. The checks detect a process that
 * started at the same time, long before a renewal would.
 */
const CONFIRM_AFTER_MS = [300, 1_200, 4_800]
const LOOK_EVERY_MS = 1_000
const RETRY_REFUSED_MS = 30_000

/** `taken`: the registrar has the instance. `cancelled`: by an operator. */
type State = 'choosing' | 'taken' | 'displaced' | 'refused' | 'cancelled'

export interface IdClaimOptions extends Where {
  readonly service: string
  /** The possible ids, the best first. */
  readonly ids: readonly [string, ...string[]]
  /**
   * All addresses that this process may publish. Another process with one of them is a predecessor
   * or a successor.
   */
  readonly addresses: readonly string[]
  /** The hostname of this machine, which is published with a loopback address. */
  readonly machine?: string | undefined
  onRegistered?(instance: Instance, sent: Body): void
  /**
   * Called when the instance is no longer listed for this process. Not called again until the
   * instance has been listed again.
   */
  onLost(error: RegistryError): void
  /** Called each time the registry rejects the content. */
  onRefused?(sent: Body, error: RegistryError): void
}

interface Parts extends ClockAndLog {
  readonly client: RollcallClient
  readonly registrar: Registrar
  readonly places: Map<string, IdClaim>
  readonly stopping: AbortSignal
}

export class IdClaim {
  readonly #options: IdClaimOptions
  readonly #parts: Parts
  readonly #ending: LinkedSignal
  /** Maps each body that was sent to the body that the caller gave. */
  readonly #offered = new WeakMap<Body, Body>()
  #id: string
  #body: Body | undefined
  /** Whether the content may replace that of an instance with other addresses. */
  #isReady = true
  #state: State = 'choosing'
  /** Aborts when the state changes. */
  #step: LinkedSignal | undefined
  #confirmed: Instance | undefined
  #isReported = false

  constructor(options: IdClaimOptions, parts: Parts) {
    this.#options = options
    this.#parts = parts
    this.#ending = new LinkedSignal(parts.stopping)
    ;[this.#id] = options.ids
  }

  get id(): string {
    return this.#id
  }

  /** Aborts when the claim ends. */
  get signal(): AbortSignal {
    return this.#ending.signal
  }

  /** Registers this content now, whichever process has the id. */
  put(body: Body): void {
    this.#body = body
    if (this.#state === 'taken') this.#send()
    else this.#take(this.#id)
  }

  /**
   * Registers this content as soon as that does not needlessly displace another process. If
   * `isReady` is false, the content replaces only a predecessor.
   */
  offer(body: Body, { isReady }: { readonly isReady: boolean }): void {
    this.#body = body
    this.#isReady = isReady
    if (this.#state === 'taken') this.#send()
    else if (this.#state === 'choosing' && !this.#step)
      this.#enter('choosing', (s) => this.#choose(s))
  }

  /** Whether any of the addresses belongs to this instance. */
  isAt(addresses: readonly string[]): boolean {
    return addresses.some((address) => this.#options.addresses.includes(address))
  }

  /** Whether the registry lists this instance for an earlier process. Undefined without an answer. */
  async hasPredecessor(): Promise<boolean | undefined> {
    const holders = await this.#holders(this.#options.ids)
    return 'error' in holders ? undefined : holders.some((each) => this.#isSame(each))
  }

  /** Cancels the instance permanently. */
  cancel(): void {
    if (this.#leavePlace()) this.#parts.registrar.remove(this.#at())
    this.abandon()
  }

  /** Ends without a cancel, because another claim of this process continues the instance. */
  abandon(): void {
    this.#leavePlace()
    this.#ending.abort()
    this.#ending.release()
  }

  /** Called by `IdClaims`. */
  registered({ body }: Registration, instance: Instance): void {
    const isFirst = this.#confirmed === undefined
    this.#confirmed = instance
    this.#isReported = false
    if (isFirst && this.#options.ids.length > 1) this.#enter('taken', (s) => this.#confirm(s))
    this.#options.onRegistered?.(instance, this.#offered.get(body) ?? body)
  }

  /** Called by `IdClaims`. */
  lost({ body }: Registration, error: RegistryError): void {
    if (error.code !== 'superseded') this.#enter('refused', (s) => this.#retry(s))
    else if (error.details['cancelled'] === true) this.#enter('cancelled')
    else this.#enter('displaced', (s) => this.#recover(s))
    this.#options.onRefused?.(this.#offered.get(body) ?? body, error)
    if (this.#state !== 'displaced') this.#report(error)
  }

  /**
   * Chooses an id. Prefers a predecessor's id, since the predecessor would otherwise stay listed,
   * and then a free id.
   */
  async #choose(signal: AbortSignal): Promise<void> {
    const { clock, log } = this.#parts
    const { ids: all, addresses } = this.#options
    // Without addresses, a predecessor looks like any other instance.
    const ids = addresses.length > 0 ? all : [this.#id]
    let hasWarned = false
    do {
      const holders = ids.length === 1 && this.#isReady ? [] : await this.#holders(ids)
      if (signal.aborted) return
      if ('error' in holders && mayPass(holders.error)) {
        if (!hasWarned)
          log.warn(factsOf(holders.error), 'no registry server is available, retrying')
        hasWarned = true
        continue
      }
      const known = 'error' in holders ? [] : holders
      const id =
        ids.find((_, at) => this.#isSame(known[at])) ??
        ids.find((_, at) => known[at] === undefined) ??
        (this.#isReady ? ids.at(-1) : undefined)
      if (id !== undefined) return this.#take(id)
    } while (await clock.sleep(LOOK_EVERY_MS, signal))
  }

  async #confirm(signal: AbortSignal): Promise<void> {
    const { clock, registrar } = this.#parts
    for (const afterMs of CONFIRM_AFTER_MS) {
      if (!(await clock.sleep(afterMs, signal))) return
      const holders = await this.#holders([this.#id])
      if (signal.aborted) return
      if ('error' in holders) continue
      const [holder] = holders
      if (holder && holder.addresses.length > 0 && !this.#isSame(holder)) {
        // Without a cancel, which would end the other instance if the sessions are equal.
        registrar.forget(this.#at())
        return this.#enter('displaced', (s) => this.#recover(s))
      }
      // The answer says whether a successor or an operator has ended this session.
      if (holder?.registeredAt !== this.#confirmed?.registeredAt) registrar.repeat(this.#at())
    }
  }

  async #recover(signal: AbortSignal): Promise<void> {
    const { clock, log } = this.#parts
    const { service, ids } = this.#options
    const id = this.#id
    const next = ids[ids.indexOf(id) + 1]
    // Processes that take the id from each other must not do so in a loop without a pause.
    let waitMs = this.#confirmed ? 0 : LOOK_EVERY_MS / 10
    for (; waitMs === 0 || (await clock.sleep(waitMs, signal)); waitMs = LOOK_EVERY_MS) {
      const holders = await this.#holders([id])
      if (signal.aborted) return
      if ('error' in holders) continue
      const [holder] = holders
      if (!holder) return this.#take(id)
      if (next !== undefined && !this.#isSame(holder)) {
        const reason = `Another instance of "${service}" has the id "${id}"; this one is now "${next}".`
        log.warn({ service, id: next, reason }, 'changed the id')
        return this.#take(next)
      }
      this.#report(supersededBy({ service, id }))
    }
  }

  /** Retries after a delay, since an operator may have raised a limit or corrected a token. */
  async #retry(signal: AbortSignal): Promise<void> {
    if (await this.#parts.clock.sleep(RETRY_REFUSED_MS, signal)) this.#take(this.#id)
  }

  #take(id: string): void {
    if (this.signal.aborted) return
    this.#leavePlace()
    this.#id = id
    this.#confirmed = undefined
    this.#parts.places.set(instanceKey(this.#at()), this)
    this.#enter('taken')
    this.#send()
  }

  #send(): void {
    const body = this.#body
    if (!body || this.signal.aborted) return
    const sent = withMachine(body, this.#options.machine)
    this.#offered.set(sent, body)
    this.#parts.registrar.put({ ...this.#at(), body: sent })
  }

  /** Changes the state, aborts the previous state's work, and starts `work`. */
  #enter(state: State, work?: (signal: AbortSignal) => Promise<void>): void {
    this.#state = state
    this.#step?.abort()
    this.#step?.release()
    this.#step = work && new LinkedSignal(this.signal)
    if (this.#step) void work?.(this.#step.signal)
  }

  #leavePlace(): boolean {
    const { places } = this.#parts
    const key = instanceKey(this.#at())
    return places.get(key) === this && places.delete(key)
  }

  #report(error: RegistryError): void {
    if (this.#isReported) return
    this.#isReported = true
    this.#options.onLost(error)
  }

  #isSame(holder: Instance | undefined): boolean {
    return holder !== undefined && this.isAt(holder.addresses)
  }

  /**
   * Returns the instance that has each id; undefined for a free one. An id that an agent has given
   * to a listener counts as free, so that a program's id does not depend on who registered first.
   */
  async #holders(
    ids: readonly string[],
  ): Promise<readonly (Instance | undefined)[] | { readonly error: RegistryError }> {
    const { env, zone } = this.#confirmed ?? {}
    const read = async (id: string) => {
      const at = { ...this.#at(), ...(env && zone && { env, zone }), id }
      const holder = await unlessAbsent('instance_not_found', this.#parts.client.instance(at))
      return holder && isAgentListener(holder) ? undefined : holder
    }
    const outcome = await outcomeOf(Promise.all(ids.map(read)))
    return 'error' in outcome ? outcome : outcome.value
  }

  #at(): InstanceAt {
    return { service: this.#options.service, id: this.#id, ...defined(this.#options) }
  }
}
