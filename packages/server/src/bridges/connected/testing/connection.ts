import type { Later } from '@rollcall/runtime'
import type { FactsRequest } from '../../../instances/index.ts'
import type { ConnectedInstances } from '../connected-instances.ts'
import type { ClientConnection, ConnectionEnd } from '../keeper.ts'

export const WEB = { env: 'default', service: 'web' }

/** A connection without a socket. */
export class TestConnection implements ClientConnection {
  /** True: the client is gone, but the node does not know it yet. */
  isHalfOpen = false
  readonly #connected: ConnectedInstances
  readonly #listeners: ((end: ConnectionEnd) => void)[] = []

  constructor(connected: ConnectedInstances) {
    this.#connected = connected
  }

  register(ids: readonly string[], facts: Partial<FactsRequest> = {}, service = WEB.service): this {
    const instances = ids.map((id) => ({
      id,
      facts: { addresses: ['http://10.0.0.1:80'], ...facts },
    }))
    void this.#connected.register({
      ...WEB,
      service,
      connection: this,
      instances,
      protocol: 'native',
    })
    return this
  }

  cancel(): Later<unknown> {
    return this.#connected.cancel({ ...WEB, connection: this })
  }

  close(end: ConnectionEnd = 'lost'): void {
    this.isHalfOpen = true
    for (const listener of this.#listeners.splice(0)) listener(end)
  }

  answers(): Promise<boolean> {
    return new Promise((resolve) => {
      if (this.isHalfOpen) this.onClose(() => resolve(false))
      else resolve(true)
    })
  }

  onClose(listener: (end: ConnectionEnd) => void): void {
    this.#listeners.push(listener)
  }
}
