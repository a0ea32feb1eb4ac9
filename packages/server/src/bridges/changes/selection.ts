/**
 * Decides which changes belong to a service, a machine or some keys.
 *
 * @module
 */

import {
  invalidArgument,
  originalName,
  type ChangeFilter,
  type ChangeKind,
  type ServiceDependencies,
} from '@rollcall/protocol'
import { stepwise, type Clock, type Steps } from '@rollcall/runtime'
import type { Catalog } from '../../catalog/index.ts'
import { hostKey, type InstancePlane, type ServiceKey } from '../../instances/index.ts'
import type { Consumers } from '../consumers/consumers.ts'
import { MachineDirectory, type MachineViewer } from '../machines/identity/machine-directory.ts'
import { cluesOf } from '../machines/identity/runs-on.ts'
import { isOnHost, placesOf, type ChangeRecord } from './record.ts'

export interface SelectionSources {
  readonly instances: InstancePlane
  readonly catalog: Catalog
  readonly consumers: Pick<Consumers, 'dependenciesOf'>
  readonly clock: Clock
}

/** What a caller with limited rights may read. */
export interface ChangeViewer extends MachineViewer {
  readonly mayReadKey: (key: string) => boolean
  readonly mayReadRules: (app: string) => boolean
  /** Undefined if the caller may read no namespace. */
  readonly mayReadPath: ((path: string) => boolean) | undefined
  readonly mayReadDependencies: (key: ServiceKey) => boolean
  readonly mayReadAudit: boolean
  /** Whether the caller may read the agents of all envs. */
  readonly seesAgents: boolean
}

export interface Selection {
  /** The kinds that can match. Undefined stands for all kinds. */
  readonly kinds?: readonly ChangeKind[]
  readonly has: (record: ChangeRecord) => boolean
  /** The machines whose edits in the inventory match. Undefined stands for all resources. */
  readonly machines?: Iterable<string>
  readonly gaps?: readonly string[]
}

interface Request {
  readonly filter: ChangeFilter
  readonly viewer: ChangeViewer | undefined
  /** The records of the period that the caller may read. */
  readonly records: readonly ChangeRecord[]
}

/** Throws `invalid_argument` for a filter with several subjects. */
export async function selectionOf(sources: SelectionSources, request: Request): Promise<Selection> {
  const { service, env = sources.instances.place.env, machine, key, prefix } = request.filter
  if ([service, machine, key, prefix].filter((one) => one !== undefined).length > 1)
    throw invalidArgument('Use only one of "service", "machine", "key" and "prefix".')
  if (service !== undefined) return ofService(sources, { env, service }, request)
  if (key !== undefined) return { kinds: ['key', 'lease'], has: ({ name }) => name === key }
  if (prefix !== undefined)
    return { kinds: ['key', 'lease'], has: ({ name }) => name.startsWith(prefix) }
  if (machine === undefined) {
    const isUsed =
      env === sources.instances.place.env || request.records.some((one) => one.env === env)
    const unused = `No change of the period names the env "${originalName(env)}"; check the name.`
    return { has: () => true, gaps: isUsed ? [] : [unused] }
  }
  const { viewer, records } = request
  const found = new MachineDirectory(sources, viewer).find(machine)
  const keys = [hostKey(machine), found.key, ...found.formerKeys, ...found.addresses]
  const isKnown = found.isListed || records.some((record) => isOnHost(record, keys))
  return {
    kinds: ['deployment', 'instance', 'machine', 'resource'],
    has: (record) => isOnHost(record, keys),
    machines: [found.name],
    gaps: isKnown
      ? []
      : [
          `No machine "${machine}" is in the inventory${viewer ? ' that you may read' : ''}, and no change names it; check the name.`,
        ],
  }
}

async function ofService(
  sources: SelectionSources,
  key: ServiceKey,
  { viewer, records }: Request,
): Promise<Selection> {
  const used =
    viewer?.mayReadDependencies(key) === false
      ? undefined
      : await sources.consumers.dependenciesOf(key, { among: viewer?.mayRead })
  const services = new Set(
    [key, ...(used?.dependencies ?? [])].map(({ env, service }) => `${env} ${service}`),
  )
  const isOfService = ({ env, name }: ChangeRecord): boolean => services.has(`${env} ${name}`)
  const isNamedAfterService = (segment: string): boolean =>
    [segment, segment.replace(/\.\w+$/, '')].some((name) => services.has(`${key.env} ${name}`))
  const mayRead = viewer?.mayRead(key) !== false
  const hosts = await stepwise(sources.clock, hostsOf(sources, { key, records, mayRead }))
  const [instance] = mayRead ? sources.instances.snapshot(key).instances : []
  const isKnown =
    instance !== undefined ||
    records.some(({ env, name }) => name === key.service && env === key.env)
  const unknown = `No instance or change of the service "${originalName(key.service)}" in the env "${originalName(key.env)}" is ${viewer ? 'visible to you' : 'known'}; check the name and the env.`
  return {
    kinds: ['deployment', 'instance', 'machine', 'key', 'resource', 'sentinel'],
    has(record) {
      // Nothing says which keys a service reads, but a key is usually named after its service.
      if (record.kind === 'key') return record.name.split('/').some(isNamedAfterService)
      if (record.kind === 'sentinel') return services.has(`${key.env} ${record.name}`)
      if (record.kind !== 'machine') return isOfService(record)
      return placesOf(record)
        .flat()
        .some((host) => hosts.has(host))
    },
    machines: hosts,
    gaps: [...(isKnown ? [] : [unknown]), ...gapsOfUse(used)],
  }
}

export function gapsOfUse(
  used: Pick<ServiceDependencies, 'complete' | 'nodes'> | undefined,
): string[] {
  if (!used)
    return [
      'The services that this service uses are omitted, since that needs the right to write it.',
    ]
  if (used.complete) return []
  const cause = used.nodes.some((node) => 'failure' in node)
    ? 'A node did not say which services this service uses'
    : 'A node knows which services this service uses only since its start, or its table was full'
  return [`${cause}, so their changes may be missing.`]
}

interface HostsRequest extends Pick<Request, 'records'> {
  readonly key: ServiceKey
  readonly mayRead: boolean
}

/** Returns the hosts on which a service runs, or has run in the period. */
function* hostsOf(
  { instances }: SelectionSources,
  { key, records, mayRead }: HostsRequest,
): Steps<Set<string>> {
  const hosts = new Set<string>()
  for (const instance of mayRead ? instances.snapshot(key).instances : []) {
    for (const host of cluesOf(instance).hosts) hosts.add(hostKey(host))
    yield 8
  }
  for (const record of records) {
    const isOwn = record.name === key.service && record.env === key.env
    for (const keys of isOwn ? placesOf(record) : []) for (const host of keys) hosts.add(host)
    yield isOwn ? record.count : 1
  }
  return hosts
}
