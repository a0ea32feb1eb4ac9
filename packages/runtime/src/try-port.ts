/**
 * Finds out how a TCP port reacts to a connection, without sending any data.
 *
 * @module
 */

import { connect, isIP } from 'node:net'
import type { Clock } from './clock.ts'

export type PortState = 'open' | 'refused' | 'timed_out' | 'no_route' | 'unresolved'

export interface PortTrial {
  readonly clock: Pick<Clock, 'after'>
  readonly withinMs: number
}

const STATES: Readonly<Record<string, PortState>> = {
  ECONNREFUSED: 'refused',
  ECONNRESET: 'refused',
  ETIMEDOUT: 'timed_out',
  ENOTFOUND: 'unresolved',
  EAI_AGAIN: 'unresolved',
}

/** `address` is `host:port`, with an IPv6 address in brackets. */
export function tryPort(address: string, { clock, withinMs }: PortTrial): Promise<PortState> {
  // The scheme has no default port, which `URL` would omit.
  const url = URL.canParse(`tcp://${address}`) ? new URL(`tcp://${address}`) : undefined
  if (!url || url.port === '') return Promise.resolve('unresolved')
  const host = url.hostname.replace(/^\[(.*)\]$/, '$1')
  return new Promise((resolve) => {
    let isResolved = isIP(host) !== 0
    const socket = connect({ host, port: Number(url.port) })
    const end = (state: PortState): void => {
      cancel()
      socket.destroy()
      resolve(state)
    }
    const cancel = clock.after(withinMs, () => end(isResolved ? 'timed_out' : 'unresolved'))
    socket.on('lookup', () => (isResolved = true))
    socket.on('connect', () => end('open'))
    socket.on('error', ({ code = '' }: NodeJS.ErrnoException) => end(STATES[code] ?? 'no_route'))
  })
}
