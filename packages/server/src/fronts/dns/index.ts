/**
 * The DNS front: services, machines and namespaces over UDP and TCP. `docs/reference/dns.md` has the names.
 *
 * @module
 */

import { createSocket, type Socket } from 'node:dgram'
import { lookup } from 'node:dns/promises'
import { once } from 'node:events'
import { createServer, type AddressInfo, type Server } from 'node:net'
import { isSystemError, withoutRepeats, type Clock } from '@rollcall/runtime'
import { listenFailure, type ListenAt } from '../../http/connections/listener.ts'
import { Responder, type ResponderOptions } from './responder.ts'
import { TcpConnections } from './tcp-connections.ts'

/** With port 0, the port that is free for TCP may be in use for UDP. */
const FREE_PORT_ATTEMPTS = 10
/**
 * The most responses that may wait for the kernel. Further queries are dropped, and their clients
 * repeat them.
 */
const SEND_QUEUE_MAX = 1_024
/** Holds the queries that arrive while the node does other work. The kernel may grant less. */
const RECEIVE_BUFFER_BYTES = 2 * 1_024 * 1_024

export interface DnsOptions extends ResponderOptions {
  readonly listenAt: ListenAt
}

export interface DnsServer extends AsyncDisposable {
  readonly port: number
}

interface Ports {
  readonly udp: Socket
  readonly tcp: Server
}

/** Listens on UDP and TCP. Rejects with `unavailable` if the address cannot be used. */
export async function serveDns(options: DnsOptions): Promise<DnsServer> {
  const { listenAt, clock } = options
  const responder = new Responder(options)
  const connections = new TcpConnections(responder, clock)
  const { udp, tcp } = await openPorts(listenAt, connections).catch((error: unknown) => {
    throw listenFailure(error, listenAt, '--dns')
  })
  const log = withoutRepeats(options.log, clock)
  const failed = (error: Error): void => {
    log.warn({ reason: error.message }, 'a DNS socket reported an error')
  }
  udp.on('error', failed)
  tcp.on('error', failed)
  const stopAnswering = answerPackets(udp, responder, clock)
  return {
    port: udp.address().port,
    async [Symbol.asyncDispose]() {
      stopAnswering()
      const closed = [once(udp.close(), 'close'), once(tcp.close(), 'close')]
      connections.closeAll()
      await Promise.all(closed)
    },
  }
}

/**
 * Answers UDP queries. The responses of one event loop turn are sent together, so that the kernel
 * wakes a busy client only once for all of them. Returns a function that discards the pending
 * responses.
 */
function answerPackets(udp: Socket, responder: Responder, clock: Clock): () => void {
  const waiting: (readonly [response: Buffer, port: number, address: string])[] = []
  let cancel: (() => void) | undefined
  const flush = (): void => {
    for (const [response, port, address] of waiting.splice(0)) udp.send(response, port, address)
  }
  let isOpen = true
  const send = (response: Buffer, port: number, address: string): void => {
    if (isOpen && waiting.push([response, port, address]) === 1) cancel = clock.after(0, flush)
  }
  udp.on('message', (message, { address, port }) => {
    if (port === 0 || udp.getSendQueueCount() >= SEND_QUEUE_MAX) return
    const response = responder.respond(message, address, 'udp')
    if (response instanceof Promise) void response.then((later) => send(later, port, address))
    else if (response) send(response, port, address)
  })
  return () => {
    isOpen = false
    cancel?.()
  }
}

async function openPorts({ host, port }: ListenAt, connections: TcpConnections): Promise<Ports> {
  const { address, family } = await lookup(host)
  for (let attempt = 1; ; attempt += 1) {
    const tcp = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
      connections.accept(socket)
    })
    await once(tcp.listen({ host: address, port }), 'listening')
    const udp = createSocket({
      type: family === 6 ? 'udp6' : 'udp4',
      recvBufferSize: RECEIVE_BUFFER_BYTES,
    })
    try {
      await once(udp.bind((tcp.address() as AddressInfo).port, address), 'listening')
      return { udp, tcp }
    } catch (error) {
      udp.close()
      tcp.close()
      connections.closeAll()
      const isTaken = isSystemError(error) && error.code === 'EADDRINUSE'
      if (port !== 0 || !isTaken || attempt === FREE_PORT_ATTEMPTS) throw error
    }
  }
}
