/**
 * One query to a DNS port, and one call to a Nacos gRPC port. Neither sends a token, and neither
 * makes this machine a consumer of a service.
 *
 * @module
 */

import { createSocket } from 'node:dgram'
import { lookup } from 'node:dns/promises'
import { connect as connectHttp2 } from 'node:http2'
import { connect } from 'node:net'
import { inBrackets } from '@rollcall/protocol'
import { tryOr, within, type Clock } from '@rollcall/runtime'
import { decode, encode, streamEncode, type Packet } from 'dns-packet'
import { systemReason, TIMED_OUT } from './faults.ts'

export interface PortCall {
  readonly host: string
  readonly port: number
  readonly clock: Clock
  readonly withinMs: number
}

/** `refused`: the node does not serve this machine. `silent`: nothing has answered. */
export type PortResult =
  | { readonly kind: 'answered' }
  | { readonly kind: 'refused' | 'unready' | 'silent' | 'wrong'; readonly reason: string }

/** Starts an exchange that reports its result, and returns the function that closes its socket. */
type Exchange = (end: (result: PortResult) => void) => () => void

const ANSWERED: PortResult = { kind: 'answered' }
const CLOSED: PortResult = { kind: 'silent', reason: 'closed without an answer' }
/** A single lost datagram is no fault. */
const UDP_ATTEMPTS = 4
const LENGTH_BYTES = 2
const RCODE_MASK = 0xf
const SERVFAIL = 2
const REFUSED = 5
const GRPC_UNAVAILABLE = '14'

/** The gRPC message `Payload { metadata: { type: "ServerCheckRequest" }, body: { value: "{}" } }`. */
const SERVER_CHECK = Buffer.from('\0\0\0\0\x1c\x12\x14\x1a\x12ServerCheckRequest\x1a\x04\x12\x02{}')

/** Asks for the SOA record of `domain`. `node:dns` is not used, since it cannot be told to use TCP. */
export async function askOverUdp(call: PortCall, domain: string): Promise<PortResult> {
  const { host, port, clock, withinMs } = call
  const found = await within(
    lookup(host).catch(() => undefined),
    { clock, ms: withinMs },
  )
  if (!found) return { kind: 'silent', reason: 'unresolved' }
  return await exchange(call, (end) => {
    // Like a resolver, a connected socket drops an answer that comes from another address.
    const socket = createSocket(found.family === 6 ? 'udp6' : 'udp4')
    let cancel = (): void => {}
    const send = (): void => {
      socket.send(encode(queryFor(domain)))
      cancel = clock.after(withinMs / UDP_ATTEMPTS, send)
    }
    socket.on('error', (error) => end(silence(error)))
    socket.on('message', (message) => end(dnsResultOf(message)))
    socket.on('connect', send).connect(port, found.address)
    return () => {
      cancel()
      socket.close()
    }
  })
}

export function askOverTcp(call: PortCall, domain: string): Promise<PortResult> {
  return exchange(call, (end) => {
    const socket = connect({ host: call.host, port: call.port })
    let received = Buffer.alloc(0)
    socket.on('error', (error) => end(silence(error))).on('close', () => end(CLOSED))
    socket.on('data', (chunk: Buffer) => {
      received = Buffer.concat([received, chunk])
      const message = received.subarray(LENGTH_BYTES)
      if (message.length > 0 && message.length >= received.readUInt16BE()) end(dnsResultOf(message))
    })
    socket.write(streamEncode(queryFor(domain)))
    return () => socket.destroy()
  })
}

/** Sends the call with which a Nacos client opens each connection. */
export function checkGrpc(call: PortCall, scheme: 'http' | 'https'): Promise<PortResult> {
  return exchange(call, (end) => {
    // The call carries no secret, and the port has the certificate of the HTTP port.
    const origin = `${scheme}://${inBrackets(call.host)}:${call.port}`
    const ending = new AbortController()
    const socketOptions = { rejectUnauthorized: false, signal: ending.signal }
    const session = connectHttp2(origin, socketOptions)
    const fail = (error: Error): void => end(silence(error.cause ?? error))
    const stream = session.on('error', fail).request({
      ':method': 'POST',
      ':path': '/Request/request',
      'content-type': 'application/grpc',
      te: 'trailers',
    })
    const readStatus = (headers: Readonly<Record<string, unknown>>): void => {
      if (headers['grpc-status'] === GRPC_UNAVAILABLE)
        end({ kind: 'unready', reason: 'gRPC status UNAVAILABLE' })
    }
    let body = ''
    stream.on('error', fail).on('response', readStatus).on('trailers', readStatus)
    stream.on('data', (chunk: Buffer) => {
      body += chunk.toString('latin1')
      if (body.includes('ServerCheckResponse')) end(ANSWERED)
    })
    stream.on('close', () => end({ kind: 'wrong', reason: 'not the answer of a Nacos server' }))
    stream.end(SERVER_CHECK)
    // `session.destroy` would wait for a connection that is still being opened.
    return () => ending.abort()
  })
}

async function exchange({ clock, withinMs }: PortCall, begin: Exchange): Promise<PortResult> {
  let close = (): void => {}
  const ended = new Promise<PortResult>((resolve) => {
    close = begin(resolve)
  })
  const result = await within(ended, { clock, ms: withinMs })
  close()
  return result ?? { kind: 'silent', reason: TIMED_OUT }
}

function silence(error: unknown): PortResult {
  return { kind: 'silent', reason: systemReason(error) }
}

function queryFor(domain: string): Packet {
  return { type: 'query', id: 1, questions: [{ type: 'SOA', name: domain }] }
}

function dnsResultOf(message: Buffer): PortResult {
  const { flags = 0, answers = [] } = tryOr<Packet>({}, () => decode(message))
  const rcode = flags & RCODE_MASK
  if (rcode === REFUSED) return { kind: 'refused', reason: 'REFUSED' }
  if (rcode === SERVFAIL) return { kind: 'unready', reason: 'SERVFAIL' }
  if (answers.some(({ type }) => type === 'SOA')) return ANSWERED
  return { kind: 'wrong', reason: 'not the answer of a node' }
}
