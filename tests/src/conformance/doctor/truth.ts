/**
 * Finds out what works by using the cluster. It never asks a node for its opinion.
 *
 * @module
 */

import { randomUUID } from 'node:crypto'
import { until } from '@rollcall/runtime/testing'
import { expect } from 'vitest'
import { NODES, type Host } from '../deploy/guide-site.ts'
import { SLOWLY, type Cluster } from './cluster.ts'

export interface Truth {
  /** The nodes that acknowledge the write of a key. */
  readonly writes: readonly Host[]
  /** On how many disks the acknowledged keys are. */
  readonly copies: number
  /** `a>b` if the node `b` answers, but lacks the instance that was registered at `a`. */
  readonly gaps: readonly string[]
}

export const HEALTHY: Truth = { writes: NODES, copies: 3, gaps: [] }
const SERVICE = '/registry/v1/services/trial'
/** An instance or a key that has not arrived after this many reads counts as missing. */
const READS = 3

/** Returns the truth of a cluster in which one node accepts no writes, and gets no keys. */
export function without(host: Host): Truth {
  return { writes: NODES.filter((one) => one !== host), copies: 2, gaps: [] }
}

/** Returns the gaps of a node that shares no instances with the others. */
export function gapsAround(host: Host): string[] {
  return NODES.flatMap((one) => (one === host ? [] : [`${one}>${host}`, `${host}>${one}`])).sort()
}

/** Waits until the cluster behaves as expected, and returns all that was found. */
export function untilTruth(cluster: Cluster, expected: Partial<Truth>): Promise<Truth> {
  const behaves = async (): Promise<Truth> => {
    const truth = await use(cluster)
    expect(truth).toMatchObject(expected)
    return truth
  }
  return until('the cluster behaves as expected', behaves, { ...SLOWLY, withinMs: 60_000 })
}

/** Writes a key and registers an instance at each node, and looks where they arrive. */
export async function use(cluster: Cluster): Promise<Truth> {
  const round = randomUUID()
  const [stored, gaps] = await Promise.all([useKeys(cluster, round), useInstances(cluster, round)])
  return { ...stored, gaps }
}

/** Fails unless these nodes have every key that any node has ever acknowledged. */
export async function expectAllKeys(cluster: Cluster, hosts: readonly Host[]): Promise<void> {
  for (const host of hosts) {
    const read = async (): Promise<string | undefined> => {
      const path = '/registry/v1/kv?prefix=trial/&limit=1000&consistency=linearizable'
      const { status, body } = await cluster.request(host, path)
      return status === 200 ? body : undefined
    }
    const list = await until(`${host} lists the keys`, read, SLOWLY)
    const lost = cluster.keys.filter((key) => !list.includes(key))
    expect(lost, `the keys that ${host} has lost`).toEqual([])
  }
}

/** Returns the instances of a service that a node lists. */
export async function instancesAt(
  cluster: Cluster,
  host: Host,
  service: string,
): Promise<readonly { readonly id: string; readonly registeredAt: number }[]> {
  const { status, body } = await cluster.request(host, `/registry/v1/services/${service}`)
  if (status !== 200) return []
  return (JSON.parse(body) as { instances: { id: string; registeredAt: number }[] }).instances
}

/** Registers an instance that needs no renewal. Returns whether the node has accepted it. */
export async function register(cluster: Cluster, host: Host, path: string): Promise<boolean> {
  const instance = { addresses: ['http://web1:8080'], ttlMs: 3_600_000 }
  const { status } = await cluster.request(host, path, instance)
  return status === 200 || status === 201
}

async function useKeys(cluster: Cluster, round: string): Promise<Omit<Truth, 'gaps'>> {
  const keyAt = (host: Host): string => `trial/${round}-${host}`
  const writes = await nodesWhere(async (host) => {
    const { status } = await cluster.request(host, `/registry/v1/kv/${keyAt(host)}`, {})
    return status === 200
  })
  cluster.keys.push(...writes.map(keyAt))
  if (writes.length === 0) return { writes, copies: 0 }
  const search = `grep -rqaF --include=db '${round}' /var/lib/rollcall/member`
  const holders = await nodesWhere(async (host) => {
    const { code } = await cluster.site.shell(host, repeated(search))
    return code === 0
  })
  return { writes, copies: holders.length }
}

async function useInstances(cluster: Cluster, round: string): Promise<string[]> {
  const idAt = (host: Host): string => `${round}-${host}`
  const homes = await nodesWhere((host) =>
    register(cluster, host, `${SERVICE}/instances/${idAt(host)}`),
  )
  const gapsAt = async (host: Host): Promise<string[]> => {
    const { body } = await cluster.request(host, SERVICE)
    return homes.filter((home) => !body.includes(idAt(home))).map((home) => `${home}>${host}`)
  }
  let gaps: string[] = []
  for (let read = 0; read < READS; read += 1) {
    gaps = (await Promise.all(homes.map(gapsAt))).flat()
    if (gaps.length === 0) break
  }
  return gaps.sort()
}

/** etcd commits to its database file ten times a second. */
function repeated(command: string): string {
  return `for read in $(seq ${READS}); do ${command} && exit; sleep 0.3; done; exit 1`
}

async function nodesWhere(holds: (host: Host) => Promise<boolean>): Promise<Host[]> {
  const results = await Promise.all(NODES.map(holds))
  return NODES.filter((_, at) => results[at])
}
