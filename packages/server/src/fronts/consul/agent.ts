/**
 * Ids in Consul are local to an agent. Rollcall has no agents, so the address of a caller stands for
 * one. `docs/adr/0036-consul-ids-and-agents.md` has the reasons.
 *
 * @module
 */

import { hostname } from 'node:os'
import type { PlainRequest } from '../../http/frequent-calls.ts'
import { directAddress } from '../../operations/index.ts'

export interface Agent {
  /** The name of its node, or `PROXY`. */
  readonly name: string
  /** Undefined for `PROXY`. */
  readonly address: string | undefined
}

/** All callers behind proxies that are not trusted are one agent with this name. */
export const PROXY = ''

let here: Agent | undefined

export function agentOf(request: Pick<PlainRequest, 'operations' | 'socket' | 'headers'>): Agent {
  const { operations, socket, headers } = request
  // Mirrors on all machines share their copies.
  const isMirror = headers.via?.includes('rollcall-mirror') === true
  const forwarded = isMirror ? undefined : operations.caller.forwardedMachine
  const known = forwarded ?? directAddress(socket.remoteAddress, headers)
  const address = known?.replace(/^::ffff:(?=.*\.)|%.*/, '')
  if (address !== '127.0.0.1' && address !== '::1') return { name: address ?? PROXY, address }
  // The clients of the nodes on other machines have this address too.
  return (here ??= { name: hostname(), address: '127.0.0.1' })
}
