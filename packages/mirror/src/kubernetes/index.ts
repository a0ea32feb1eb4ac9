/**
 * Sets up the two directions between Kubernetes and Rollcall. Each direction has its own rounds, so
 * that a slow export does not delay pod changes. `docs/adr/0054-mirror-of-kubernetes.md` has the
 * design.
 *
 * @module
 */

import { Bell, type Clock } from '@rollcall/runtime'
import { serviceFilter } from '../copies.ts'
import type { NamedSide } from '../direction.ts'
import type { Endpoint } from '../endpoint.ts'
import type { MirrorLog } from '../mirror-log.ts'
import type { MirrorPair } from '../mirror.ts'
import { refusalToRead, type RefusalOf } from '../refused-services.ts'
import type { SideEntry, Source } from '../side.ts'
import { ClusterSource } from './cluster-source.ts'
import { withEurekaIps } from './eureka-addresses.ts'
import { exportsOf } from './exports.ts'
import { NamespaceSide } from './namespace-side.ts'
import { RollcallSide } from './rollcall-side.ts'
import { ServiceReader } from './service-reader.ts'

export interface KubernetesOptions {
  readonly name: string
  readonly namespace?: readonly string[]
  readonly export?: readonly string[]
  readonly into?: string
  readonly only?: 'to-rollcall' | 'from-rollcall'
  readonly wants: (service: string) => boolean
  readonly ttlMs: number
  readonly intervalMs: number
  readonly clock: Clock
  readonly report: MirrorLog
  readonly signal: AbortSignal
}

export function kubernetesPairings(
  { cluster, native }: { readonly cluster: Endpoint; readonly native: Endpoint },
  options: KubernetesOptions,
): MirrorPair[] {
  const { only, into, wants } = options
  const pairings: MirrorPair[] = []
  if (only !== 'from-rollcall') {
    const bell = new Bell()
    const namespaces = options.namespace && [...new Set(options.namespace)]
    const rollcall = new RollcallSide({ ...options, namespaces, endpoint: native })
    const side = new ClusterSource({ ...options, namespaces, rollcall, endpoint: cluster, bell })
    const source = { name: 'Kubernetes', side }
    const target = { name: 'Rollcall', side: rollcall }
    pairings.push({ bell, ways: [{ source, target, wants, isToRollcall: true }] })
  }
  if (only !== 'to-rollcall' && into !== undefined) {
    const side = new NamespaceSide({
      ...options,
      namespace: into,
      endpoint: cluster,
    })
    const source = exportSource(native, side, options)
    const target = { name: `Kubernetes (${into})`, side }
    // Copies never expire in Kubernetes. So the route covers all services, to remove the copies of
    // a service that is no longer exported.
    pairings.push({ ways: [{ source, target, wants: () => true, isToRollcall: false }] })
  }
  return pairings
}

function exportSource(
  endpoint: Endpoint,
  target: NamespaceSide,
  options: KubernetesOptions,
): NamedSide {
  const skip = (sentence: string): void => options.report.once(sentence)
  const isChosen = serviceFilter(options.export ?? [], [])
  /** Kubernetes has the names in lowercase, but rights apply to the names as they are registered. */
  const spellings = new Map<string, string>()
  const reader = new ServiceReader({ ...options, endpoint }, async (name, instances) => {
    const service = name.toLowerCase()
    if (service !== name) spellings.set(service, name)
    return { service, entries: exportsOf(name, await withEurekaIps(instances, endpoint), skip) }
  })
  const refusalOf: RefusalOf = async (service) =>
    isChosen(service)
      ? refusalToRead(endpoint, { service: spellings.get(service) ?? service })
      : undefined
  const side: Source = {
    async read() {
      const digests = await reader.read('', isChosen)
      const { doubt, epoch } = reader
      const free: SideEntry[][] = []
      for (const { service, entries } of digests) {
        if (!(await target.isTaken(service))) free.push(entries)
        else skip(`Cannot export "${service}": ${options.into} has another Service of that name.`)
      }
      const listed = new Set(doubt ? [] : digests.map(({ service }) => service))
      const isCertain = ({ service }: SideEntry): boolean => listed.has(service)
      const hides = (): boolean => doubt !== undefined
      return { entries: free.flat(), writable: [], ended: [], epoch, doubt, hides, isCertain }
    },
  }
  return { name: 'Rollcall', side, refusalOf }
}
