/**
 * Chooses the addresses to probe, and finds out which node answers at each of them.
 *
 * @module
 */

import type { RollcallClient } from '@rollcall/client'
import { rightsOf, unlessBug, type Cluster, type Need } from '@rollcall/protocol'
import { addressOf } from '@rollcall/protocol/diagnosis'
import { tryPort } from '@rollcall/runtime/try-port'
import { ifAnswered } from '../../../errors.ts'
import { keepsTls, type ClusterExamination } from '../examine-cluster.ts'
import { faultOf, TIMED_OUT, type Place } from './faults.ts'
import type { ProbeRun } from './probe-run.ts'

/** An address at which a node has answered. */
export interface Target extends Place {
  readonly url: string
  readonly client: RollcallClient
  /** The view of the node that has answered. */
  readonly cluster: Cluster
  readonly may: (need: Need) => boolean
}

export type ClientOf = (url: string) => Promise<RollcallClient>

interface Advertised {
  readonly id: string
  readonly url: string
  /** Whether another node hears its heartbeats. */
  readonly isHeard: boolean
  /** Whether the node has answered, and knows other nodes. */
  readonly hasPeers?: boolean
}

const CONNECT_WITHIN_MS = 2_000

/** Returns the given servers that answer, and the other nodes that this machine reaches. */
export async function targetsOf(
  run: ProbeRun,
  examination: ClusterExamination,
  clientOf: ClientOf,
): Promise<Target[]> {
  const { servers } = examination
  const given = [...new Set(servers.map(({ url }) => url))]
  // Skip the servers that have failed, which the check `answer` reports. A node that is too old for
  // `doctor` can still be probed.
  const answering = given.filter((url) =>
    servers.some(
      (one) => one.url === url && (!one.failure || one.failure.code === 'route_not_found'),
    ),
  )
  const advertised = await advertisedIn(examination, answering, clientOf)
  const ofServers = answering.map(async (url) => {
    const node = advertised.find((one) => isSameAddress(one.url, url))?.id
    const place = { label: node === undefined ? url : `${node} at ${url}`, node }
    return await run.attempt(place, 'answer', async () => meet(place, url, await clientOf(url)))
  })
  const others = advertised.filter(({ url }) => !given.some((one) => isSameAddress(one, url)))
  const ofNodes = others.map(async ({ id, url, isHeard, hasPeers }) => {
    const at = { label: `${id} at ${url}`, node: id }
    if (isHeard && keepsTls(url, given)) return await visit(run, { ...at, url }, clientOf)
    // A node that nobody hears gets a note only if it has answered and has peers. A silent node is
    // reported by another check, and a node without peers is probed at a given address.
    const reason = isHeard ? 'it has no TLS' : 'no examined node hears it'
    if (isHeard || hasPeers) run.faults.push({ kind: 'untrusted', at, reason })
    return undefined
  })
  const targets = await Promise.all([...ofServers, ...ofNodes])
  return targets.filter((target) => target !== undefined)
}

/** Nodes of earlier releases send no observations, but list the members that they hear. */
async function advertisedIn(
  { servers, observations }: ClusterExamination,
  answering: readonly string[],
  clientOf: ClientOf,
): Promise<Advertised[]> {
  const earlier = servers.filter(
    ({ url, diagnosis }) => answering.includes(url) && !diagnosis?.observations,
  )
  const lists = await Promise.all(
    earlier.map(async ({ url }) => ifAnswered((await clientOf(url)).members())),
  )
  const all: Advertised[] = [
    ...observations.flatMap(({ node, url, peers }) => [
      { id: node, url, isHeard: false, hasPeers: peers.length > 0 },
      ...peers.map((peer) => ({ id: peer.id, url: peer.url, isHeard: peer.state === 'heard' })),
    ]),
    ...lists.flatMap((list) => {
      const members = list?.members ?? []
      return members.map(({ id, http, self, planes }) => ({
        id,
        url: http,
        isHeard: !self && planes.instances.state === 'alive',
        hasPeers: self && members.length > 1,
      }))
    }),
  ]
  const byUrl = new Map<string, Advertised>()
  for (const one of all) {
    const known = byUrl.get(one.url)
    if (URL.canParse(one.url) && known?.isHeard !== true) byUrl.set(one.url, { ...known, ...one })
  }
  return [...byUrl.values()]
}

function isSameAddress(one: string, other: string): boolean {
  return new URL(one).href === new URL(other).href
}

/**
 * Connects to a node at its advertised address. That address may be meant only for the network of
 * the nodes, so most failures are notes.
 */
async function visit(
  run: ProbeRun,
  at: Place & { readonly url: string },
  clientOf: ClientOf,
): Promise<Target | undefined> {
  const omit = (reason: string): undefined => {
    run.faults.push({ kind: 'unreachable', at, reason })
  }
  const withinMs = Math.min(CONNECT_WITHIN_MS, run.stepMs)
  const state = await tryPort(addressOf(at.url), { clock: run.clock, withinMs })
  if (state !== 'open') return omit(state.replace('_', ' '))
  return await run.attempt(at, 'answer', async () => {
    try {
      const target = await meet(at, at.url, await clientOf(at.url))
      const { node } = target.cluster
      return node === at.node ? target : omit(`it leads to ${node}`)
    } catch (error) {
      const { kind, reason } = faultOf(unlessBug(error), 'answer')
      if (reason === TIMED_OUT || (kind !== 'answer' && kind !== 'proxy')) throw error
      return omit(reason)
    }
  })
}

/**
 * Reads which node answers at `url`, and the caller's rights. Knowing the rights avoids forbidden
 * writes, for which the nodes would report the principal. If the node does not list the rights, the
 * probe tries all writes.
 */
async function meet(place: Place, url: string, client: RollcallClient): Promise<Target> {
  const [cluster, identity] = await Promise.all([client.cluster(), ifAnswered(client.whoami())])
  const rights = identity?.allRights === false ? rightsOf(identity.rules) : undefined
  return { ...place, url, client, cluster, may: (need) => rights?.allows(need) ?? true }
}
