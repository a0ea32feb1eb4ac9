/**
 * The state that this tab has received from the node's overview stream.
 *
 * @module
 */

import type { CatalogPart, NodeStatus, ServiceRoll } from '@rollcall/protocol'
import { credentials, currentToken, NODE } from './connection.ts'
import { serviceKey, merge, serve, type Access, type HubEvent } from './hub.ts'
import { readIdentity, useMay } from './identity.ts'
import { readSignIn } from './sign-in.ts'
import { Store } from './store.ts'

const CHECK_LOGIN_EVERY_MS = 1_000

/** The services by `serviceKey`. Undefined before the first list. */
export const roll = new Store<ReadonlyMap<string, ServiceRoll> | undefined>(undefined)
export const status = new Store<NodeStatus | undefined>(undefined)
export const trouble = new Store<
  Extract<HubEvent, { kind: 'refused' | 'disconnected' }> | undefined
>(undefined)
/** Why the token of a login could not be renewed. */
export const loginFailure = new Store<Error | undefined>(undefined)
/**
 * Counts the connections of the stream. Pages read again after each new connection, because
 * anything may have changed while the stream was disconnected.
 */
export const connections = new Store(0)
const versions = new Store<Readonly<Partial<Record<CatalogPart, number>>>>({})

/** Returns a number that grows when a part of the catalog changes. */
export function useVersion(part: CatalogPart): number {
  return versions.useOnly((all) => all[part] ?? 0)
}

/**
 * Returns the number of keys, leases or sessions. Returns undefined if the principal may not read
 * all of them, because the node then reports 0.
 */
export function useTotal(of: 'keys' | 'leases' | 'sessions'): number | undefined {
  const may = useMay()
  const total = status.useOnly((node) => node?.[of])
  const areas = of === 'keys' ? (['operator', 'keys'] as const) : (['operator'] as const)
  return areas.some((area) => may({ area, may: 'read', name: '', below: 'all' }))
    ? total
    : undefined
}

export function useRollOf(key: Pick<ServiceRoll, 'env' | 'service'>): ServiceRoll | undefined {
  return roll.useOnly((all) => all?.get(serviceKey(key)))
}

export async function followNode(): Promise<void> {
  // Do not connect without a required token: the node would refuse the stream, and write a line to
  // its audit log although the user has only opened the page.
  if (credentials.value === undefined && (await readSignIn()).needsToken === true) {
    trouble.set({ kind: 'refused', needsToken: true, message: 'This node needs a token.' })
    return
  }
  const port = openHub()
  const join = joinWithToken(port)
  let taken = Promise.resolve()
  port.addEventListener('message', ({ data }: MessageEvent<string>) => {
    const event = JSON.parse(data) as HubEvent
    // The node closes the stream when the rights change, so read the rights for each connection.
    const isStart = event.kind === 'refused' || (event.kind === 'services' && event.isAll)
    taken = taken.then(async () => {
      // After a tab has slept, the node may refuse the stream before the tab has renewed its token.
      if (event.kind === 'refused' && (await join())) return
      if (isStart) await readIdentity()
      take(event)
    })
  })
  port.start()
  void join()
  credentials.subscribe(() => void join('anew'))
  setInterval(() => {
    if (credentials.value === 'login') void join()
  }, CHECK_LOGIN_EVERY_MS)
  addEventListener('pagehide', () => port.postMessage(null))
  addEventListener('pageshow', ({ persisted }) => {
    if (persisted) location.reload()
  })
}

/**
 * Returns a function that joins the stream for the current token, and resolves with whether it
 * joined. Without `anew`, the function joins only if the token has changed.
 */
function joinWithToken(port: MessagePort): (how?: 'anew') => Promise<boolean> {
  let joined: Access | undefined
  return async (how) => {
    try {
      const token = await currentToken()
      if (loginFailure.value) loginFailure.set(undefined)
      if (joined && joined.token === token && how !== 'anew') return false
      joined = { ...NODE, ...(token !== undefined && { token }) }
      port.postMessage(joined)
      return true
    } catch (error) {
      if (loginFailure.value !== error) loginFailure.set(error as Error)
      return false
    }
  }
}

function openHub(): MessagePort {
  if (typeof SharedWorker === 'function') {
    return new SharedWorker(new URL('./worker.ts', import.meta.url), { type: 'module' }).port
  }
  const { port1, port2 } = new MessageChannel()
  serve(port2)
  return port1
}

function take(event: HubEvent): void {
  if (event.kind === 'status') status.set(event.data)
  else if (event.kind === 'services') {
    const next = new Map(event.isAll ? [] : roll.value)
    merge(next, event.services)
    roll.set(next)
    trouble.set(undefined)
    if (event.isAll) connections.set(connections.value + 1)
  } else if (event.kind === 'catalog') {
    for (const part of event.data.parts)
      versions.set({ ...versions.value, [part]: (versions.value[part] ?? 0) + 1 })
  } else trouble.set(event)
}
