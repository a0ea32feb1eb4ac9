/**
 * Finds the address under which other machines reach this one.
 *
 * @module
 */

import { createSocket } from 'node:dgram'
import { connect } from 'node:net'
import { networkInterfaces, type NetworkInterfaceInfo } from 'node:os'
import {
  inBrackets,
  isContainerBridgeName,
  isLoopback,
  isWildcard,
  withoutBrackets,
} from '@rollcall/protocol'

const LOOPBACK = '127.0.0.1'
const CONNECT_WITHIN_MS = 1_000

/**
 * Returns the address of the network card that leads to the registry. If the registry is on this
 * machine or cannot be found, returns the first card's address.
 */
export async function ownAddress(server: string | undefined): Promise<string> {
  const towards = server === undefined || !URL.canParse(server) ? undefined : new URL(server)
  const address = towards && (await addressTowards(towards))
  if (address !== undefined && !isLoopback(address)) return inBrackets(address)
  return firstAddress(networkInterfaces())
}

type Card = readonly Pick<NetworkInterfaceInfo, 'address' | 'family' | 'internal'>[]

/** Returns the first IPv4 address. A container bridge counts only if no other card has one. */
export function firstAddress(cards: Readonly<Record<string, Card | undefined>>): string {
  const found = Object.entries(cards).flatMap(([name, card = []]) =>
    card
      .filter(({ internal, family }) => !internal && family === 'IPv4')
      .map(({ address }) => ({ name, address })),
  )
  return (found.find(({ name }) => !isContainerBridgeName(name)) ?? found[0])?.address ?? LOOPBACK
}

async function addressTowards({ protocol, hostname, port }: URL): Promise<string | undefined> {
  const host = withoutBrackets(hostname)
  const address = await addressOfRoute(host)
  // Deno does not connect a UDP socket, which therefore gets no address.
  if (!isWildcard(address)) return address
  return await addressOfConnection(host, Number(port || (protocol === 'https:' ? 443 : 80)))
}

/** Asks the system for the route. Connecting a UDP socket sends nothing. */
function addressOfRoute(host: string): Promise<string | undefined> {
  const socket = createSocket(host.includes(':') ? 'udp6' : 'udp4')
  return new Promise((resolve) => {
    const end = (address: string | undefined) => {
      socket.close()
      resolve(address)
    }
    socket.once('error', () => {
      end(undefined)
    })
    socket.connect(9, host, (error?: Error) => {
      end(error ? undefined : socket.address().address)
    })
  })
}

function addressOfConnection(host: string, port: number): Promise<string | undefined> {
  const socket = connect({ host, port, timeout: CONNECT_WITHIN_MS })
  return new Promise((resolve) => {
    const end = (address: string | undefined) => {
      socket.destroy()
      resolve(address)
    }
    socket.once('connect', () => end(socket.localAddress))
    socket.once('timeout', () => end(undefined))
    socket.on('error', () => end(undefined))
  })
}
