/**
 * Connects the member of this node to members whose address it does not know yet.
 *
 *     etcd ──▶ socket with the stable name of a member ──▶ this file ──▶ its current raft port
 *
 * etcd stores the addresses of its members, and needs a majority to change one. If all members have
 * new addresses, or now use TLS, they could never reach that majority by themselves. etcd tries the
 * name of a member whenever its address fails. A relay exists only until the address is corrected, so
 * members usually talk to each other directly.
 *
 * @module
 */

import { connect, createServer, type Server, type Socket } from 'node:net'
import { join } from 'node:path'
import { connect as connectSecurely } from 'node:tls'
import type { Logger } from '@rollcall/runtime'
import { hostOfAddress, tlsBetweenNodes, type NodeCertificate } from '../../security/index.ts'
import { joinSockets } from './join-sockets.ts'

export interface RaftRelaysOptions {
  /** The working folder of the member. Only the user of the node can open it. */
  readonly folder: string
  /** The certificate of this node, if the members use TLS. */
  readonly certificate: NodeCertificate | undefined
  /** The limit for a TLS handshake. Default: 5 s. */
  readonly handshakeWithinMs?: number
  readonly log: Logger
}

const HANDSHAKE_WITHIN_MS = 5_000

interface Relay {
  readonly address: string
  readonly server: Server
  readonly open: Set<Socket>
}

export class RaftRelays implements Disposable {
  readonly #options: RaftRelaysOptions
  readonly #relays = new Map<string, Relay>()

  constructor(options: RaftRelaysOptions) {
    this.#options = options
  }

  /**
   * Keeps exactly the wanted relays open. `wanted` maps the name of a socket to a raft address
   * (`host:port`).
   */
  set(wanted: ReadonlyMap<string, string>): void {
    for (const [name, { address, server, open }] of this.#relays) {
      if (wanted.get(name) === address) continue
      this.#relays.delete(name)
      server.close()
      for (const socket of open) socket.destroy()
    }
    for (const [name, address] of wanted) {
      if (!this.#relays.has(name)) this.#relays.set(name, this.#open(name, address))
    }
  }

  [Symbol.dispose](): void {
    this.set(new Map())
  }

  #open(name: string, address: string): Relay {
    const { folder, log } = this.#options
    const open = new Set<Socket>()
    const server = createServer({ allowHalfOpen: true }, (socket) => {
      const remote = this.#dial(address)
      for (const end of [socket, remote]) open.add(end.once('close', () => open.delete(end)))
      joinSockets(socket, remote)
    })
    server.on('error', ({ message: reason }) => {
      log.warn({ address, reason }, 'cannot relay to a member of etcd')
    })
    log.info({ address }, 'relays to a member of etcd until the others know its address')
    return { address, server: server.listen(join(folder, name)), open }
  }

  #dial(address: string): Socket {
    const { certificate, handshakeWithinMs = HANDSHAKE_WITHIN_MS } = this.#options
    const to = { host: hostOfAddress(address), port: Number(address.replace(/^.*:/, '')) }
    if (!certificate) return connect(to).setNoDelay()
    const socket = connectSecurely({ ...to, ...tlsBetweenNodes(certificate) })
    socket.setTimeout(handshakeWithinMs, () => socket.destroy())
    socket.once('secureConnect', () => socket.setTimeout(0))
    return socket.setNoDelay()
  }
}
