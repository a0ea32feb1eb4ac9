/**
 * Shares the node's overview stream among browser tabs, with one stream for each token.
 *
 * @module
 */

import {
  hasCode,
  RollcallClient,
  type ClientOptions,
  type OverviewEvent,
} from '@rollcall/client/browser'
import type { ServiceRoll } from '@rollcall/protocol'
import { PacedChanges } from './paced-changes.ts'

export type HubEvent =
  | Exclude<OverviewEvent, { kind: 'services' }>
  /** If `isAll` is true, `services` replaces all known services. Otherwise it lists changes. */
  | {
      readonly kind: 'services'
      readonly services: readonly ServiceRoll[]
      readonly isAll: boolean
    }
  | { readonly kind: 'refused'; readonly needsToken: boolean; readonly message: string }

/**
 * The client options that a tab sends to the hub. The token must be a string, because a message
 * cannot carry a function.
 */
export interface Access extends ClientOptions {
  readonly token?: string
}

const streams = new Map<string | undefined, SharedStream>()

/** Serves one tab. The tab sends its `Access` to join a stream, and null to leave the stream. */
export function serve(port: MessagePort): void {
  let joined: SharedStream | undefined
  port.addEventListener('message', ({ data: access }: MessageEvent<Access | null>) => {
    joined?.leave(port)
    joined = access ? (streams.get(access.token) ?? new SharedStream(access)) : undefined
    joined?.join(port)
  })
  port.start()
}

export function serviceKey({ env, service }: Pick<ServiceRoll, 'env' | 'service'>): string {
  return `${env} ${service}`
}

export function merge(known: Map<string, ServiceRoll>, changed: readonly ServiceRoll[]): void {
  for (const roll of changed) {
    if (roll.groups.length > 0) known.set(serviceKey(roll), roll)
    else known.delete(serviceKey(roll))
  }
}

class SharedStream {
  readonly #ports = new Set<MessagePort>()
  readonly #stop = new AbortController()
  readonly #services = new Map<string, ServiceRoll>()
  readonly #changes = new PacedChanges<ServiceRoll>(this.#services, (services) =>
    this.#send({ kind: 'services', services, isAll: false }),
  )
  #hasAll = false
  /** The last status or disconnection event, which is replayed to each tab that joins. */
  #condition: HubEvent | undefined

  constructor(access: Access) {
    streams.set(access.token, this)
    this.#stop.signal.addEventListener('abort', () => streams.delete(access.token))
    this.#follow(access).catch((error: unknown) => {
      this.#stop.abort()
      this.#changes.clear()
      this.#send({
        kind: 'refused',
        needsToken: hasCode(error, 'unauthenticated'),
        message: (error as Error).message,
      })
    })
  }

  join(port: MessagePort): void {
    this.#ports.add(port)
    if (this.#condition) this.#send(this.#condition, [port])
    if (this.#hasAll) this.#send(this.#all(), [port])
  }

  leave(port: MessagePort): void {
    this.#ports.delete(port)
    if (this.#ports.size === 0) this.#stop.abort()
  }

  async #follow(access: Access): Promise<void> {
    for await (const event of new RollcallClient(access).overview({ signal: this.#stop.signal })) {
      if (event.kind === 'services') {
        const { services, more } = event.data
        merge(this.#services, services)
        if (!more && this.#hasAll) this.#changes.add(services)
        else if (!more) this.#send(this.#all())
        this.#hasAll = !more
        continue
      }
      if (event.kind === 'disconnected') {
        this.#services.clear()
        this.#changes.clear()
        this.#hasAll = false
      }
      if (event.kind !== 'catalog') this.#condition = event
      this.#send(event)
    }
  }

  #all(): HubEvent {
    return { kind: 'services', services: [...this.#services.values()], isAll: true }
  }

  /** Sends JSON, which browsers copy faster than many small objects. */
  #send(event: HubEvent, ports: Iterable<MessagePort> = this.#ports): void {
    const json = JSON.stringify(event)
    for (const port of ports) port.postMessage(json)
  }
}
