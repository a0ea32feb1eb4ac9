/**
 * Finds the address under which other machines reach this one.
 *
 * @module
 */

import { createSocket } from 'node:dgram'
import { networkInterfaces } from 'node:os'
import { isLoopback } from '@rollcall/protocol'

const LOOPBACK = '127.0.0.1'

/**
 * Returns the address of the network card that leads to the registry. If the registry is on this
 * machine or cannot be found, returns that of the first card.
 */
export async function ownAddress(server: string | undefined): Promise<string> {
  const towards = server === undefined || !URL.canParse(server) ? undefined : new URL(server)
  const address = towards && (await addressTowards(towards.hostname))
  if (address !== undefined && !isLoopback(address)) return inUrl(address)
  const cards = Object.values(networkInterfaces()).flatMap((all) => all ?? [])
  const first = cards.find(({ internal, family }) => !internal && family === 'IPv4')
  return first?.address ?? LOOPBACK
}

/** Asks the system for the route. Connecting a UDP socket sends nothing. */
function addressTowards(host: string): Promise<string | undefined> {
  const plain = host.replace(/^\[|\]$/g, '')
  const socket = createSocket(plain.includes(':') ? 'udp6' : 'udp4')
  return new Promise((resolve) => {
    const end = (address: string | undefined) => {
      socket.close()
      resolve(address)
    }
    socket.once('error', () => {
      end(undefined)
    })
    socket.connect(9, plain, (error?: Error) => {
      end(error ? undefined : socket.address().address)
    })
  })
}

function inUrl(address: string): string {
  return address.includes(':') ? `[${address}]` : address
}
