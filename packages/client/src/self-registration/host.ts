/**
 * What a registration needs to know of this machine.
 *
 * @module
 */

import { connect } from 'node:net'
import { hostname } from 'node:os'
import { isLoopbackAddress, withoutBrackets } from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import { ownAddress } from './own-address.ts'

/** Resolves to whether the address of the URL accepts a connection in time. Never rejects. */
export type Probe = (url: string, timeoutMs: number) => Promise<boolean>

export interface Host {
  readonly hostname: string
  /** The address that other machines can use, in brackets if it is IPv6. */
  readonly address: string
  /** The registry is not on loopback, so its other clients may be on other machines. */
  readonly hasRemoteRegistry: boolean
  readonly probe: Probe
}

/** Describes this machine. `server` is the URL of the registry, or undefined for the default. */
export async function thisHost(server: string | undefined): Promise<Host> {
  return {
    hostname: hostname(),
    address: await ownAddress(server),
    hasRemoteRegistry: server !== undefined && !isLoopbackAddress(server),
    probe,
  }
}

/**
 * Tests whether a port accepts connections. Closes the connection gracefully, because a reset
 * crashes a server that does not handle socket errors.
 */
function probe(url: string, timeoutMs: number): Promise<boolean> {
  const { hostname: host, port: given } = new URL(url)
  const port = Number(given || 80)
  return new Promise((resolve) => {
    const socket = connect({ port, host: withoutBrackets(host) })
    const giveUp = () => {
      resolve(false)
      socket.destroy()
    }
    socket.once('close', systemClock.after(timeoutMs, giveUp, 'background'))
    socket.on('error', () => {
      resolve(false)
    })
    socket.once('connect', () => {
      // If nothing listens on the port, the OS may assign it to this socket, which then connects to
      // itself.
      if (socket.localPort === port && socket.localAddress === socket.remoteAddress) {
        resolve(false)
        socket.resetAndDestroy()
        return
      }
      resolve(true)
      socket.resume().end().unref()
    })
  })
}
