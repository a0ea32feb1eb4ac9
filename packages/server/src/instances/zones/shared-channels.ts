/**
 * Dispatches the events of one transport to the replication inside the zone and to the replication
 * between zones.
 *
 * @module
 */

import type { PlaneCore } from '../plane-core.ts'
import type { MemberMessage } from '../replication/wire/messages.ts'
import type { PeerListener, PeerTransport } from '../replication/peer-transport.ts'
import { isZoneMessage } from './messages.ts'
import type { Zones } from './zones.ts'

/** The replication inside the zone. */
interface Inner extends Omit<PeerListener, 'received'> {
  readonly core: PlaneCore
  readonly zones: Zones
  readonly isStarted: boolean
  received(node: string, message: MemberMessage): void
}

/**
 * Creates the transport that both kinds of replication share. Nodes of other zones never become
 * members, and their ids may equal the ids of members.
 */
export function shareChannels(
  inner: Inner,
  create: (listener: PeerListener) => PeerTransport,
): PeerTransport {
  const { zone } = inner.core.options
  const transport = create({
    identity: () => inner.identity(),
    reached: (address, isReached) => inner.reached(address, isReached),
    refused: (address, reason, isBusy) => inner.refused(address, reason, isBusy),
    idTaken: (address) => inner.idTaken(address),
    takenAt: (peer) => (peer.zone === zone ? inner.takenAt(peer) : undefined),
    accepted: (peer, from) => inner.accepted(peer, from),
    connected(address, peer) {
      inner.connected(address, peer)
      inner.zones.connected(address, peer)
    },
    disconnected(address, name) {
      inner.disconnected(address, name)
      inner.zones.contacts.closed(address)
    },
    received(peer, message) {
      // The plane must not change before the start. The peer sends the message again.
      if (!inner.isStarted) return
      if (isZoneMessage(message)) inner.zones.received(peer, message)
      else if (peer.zone === zone) inner.received(peer.node, message)
    },
  })
  return {
    connect: (address) => transport.connect(address),
    send: (name, message) => transport.send(name, message),
    disconnect(address) {
      transport.disconnect(address)
      inner.zones.contacts.closed(address)
    },
  }
}
