/**
 * The open channels to nodes that support zones, and the addresses that are dialled in other zones.
 *
 * @module
 */

import { getOrAdd } from '@rollcall/runtime'
import { peerName, type PeerIdentity, type PeerTransport } from '../replication/peer-transport.ts'
import { ZONES_PEER_VERSION } from '../replication/wire/peer-version.ts'

export interface ContactsOptions {
  /** The zone of this node. */
  readonly zone: string
  readonly transport: Pick<PeerTransport, 'connect' | 'disconnect'>
  /** The configured addresses, which stay dialled. */
  readonly peers: readonly string[]
}

/** A node of another zone. */
export type Contact = Pick<PeerIdentity, 'zone' | 'node' | 'address'>

export class Contacts {
  readonly #options: ContactsOptions
  /** The peers with an open channel, by the address that was dialled. */
  readonly #open = new Map<string, PeerIdentity>()
  /** A cache of `nodesOf`. */
  readonly #byZone = new Map<string, readonly string[]>()
  #dialled = new Set<string>()

  constructor(options: ContactsOptions) {
    this.#options = options
  }

  /**
   * True while a node of this zone runs a release that cannot show the instances of other zones.
   */
  get hasOlderPeer(): boolean {
    return [...this.#open.values()].some(
      ({ zone, version }) => zone === this.#options.zone && version < ZONES_PEER_VERSION,
    )
  }

  opened(address: string, peer: PeerIdentity): void {
    this.#open.set(address, peer)
    this.#byZone.clear()
  }

  closed(address: string): void {
    this.#open.delete(address)
    this.#byZone.clear()
  }

  /** Returns the names under which the transport knows the connected nodes of a zone. */
  nodesOf(zone: string): readonly string[] {
    return getOrAdd(this.#byZone, zone, () => {
      const peers = [...this.#open.values()].filter(
        (peer) => peer.zone === zone && peer.version >= ZONES_PEER_VERSION,
      )
      return [...new Set(peers.map((peer) => peerName(peer, this.#options.zone)))]
    })
  }

  /** Dials a node, unless another address already leads to it. */
  dial({ zone, node, address }: Contact): void {
    const isOpen = this.nodesOf(zone).includes(peerName({ zone, node }, this.#options.zone))
    if (!isOpen) this.#options.transport.connect(address)
    this.#dialled.add(address)
  }

  /**
   * Dials these nodes, and stops dialling the nodes from earlier calls that are no longer needed.
   */
  dialOnly(contacts: Iterable<Contact>): void {
    const { zone, transport, peers } = this.#options
    const before = this.#dialled
    this.#dialled = new Set()
    for (const contact of contacts) this.dial(contact)
    for (const address of before) {
      const isNeeded = this.#dialled.has(address) || peers.includes(address)
      // A node of this zone may have taken over the address.
      if (!isNeeded && this.#open.get(address)?.zone !== zone) transport.disconnect(address)
    }
  }
}
