/**
 * Converts an instance of any protocol to a Consul node, service and checks, without their indexes.
 * All functions are pure.
 *
 * @module
 */

import { isIP } from 'node:net'
import {
  CHECKS_METADATA_KEY,
  MAINTENANCE_KEY,
  NODE_MAINTENANCE_KEY,
  originalName,
  type CheckStatus,
  type InstanceCheck,
} from '@rollcall/protocol'
import {
  hasRegistration,
  isNode,
  MAINTENANCE_CHECK,
  maintenanceOf,
  NODE_CHECKS,
  NODE_ID,
  registrationIn,
  type MaintenanceKey,
  type NodeFields,
  type Registration,
} from '../../consul/index.ts'
import {
  checksOf,
  metadataWithAnyWeight,
  metadataWithWeight,
  placesOf,
  statusOverride,
  type ShownInstance,
} from '../../operations/index.ts'
import { DATACENTER } from '../shared/servers.ts'

type Texts = Readonly<Record<string, string>>
type Content = ShownInstance['record']['content']

interface ConsulNode {
  readonly ID: string
  readonly Node: string
  readonly Address: string
  readonly Datacenter: string
  readonly TaggedAddresses: Texts | null
  readonly Meta: Texts | null
}

interface ConsulService {
  readonly ID: string
  readonly Service: string
  readonly Tags: readonly string[]
  readonly Address: string
  readonly TaggedAddresses?: NonNullable<Registration['tagged']>
  readonly Meta: Texts
  readonly Port: number
  readonly Weights: { readonly Passing: number; readonly Warning: number }
  readonly EnableTagOverride: boolean
}

export interface ConsulCheck {
  readonly Node: string
  readonly CheckID: string
  readonly Name: string
  readonly Status: CheckStatus
  readonly Notes: string
  readonly Output: string
  readonly ServiceID: string
  readonly ServiceName: string
  readonly ServiceTags: readonly string[]
  readonly Type: string
  readonly Definition: Readonly<Record<string, never>>
}

export interface ConsulEntry {
  readonly Node: ConsulNode
  /** In the entry of a node itself, the service's `ID` is empty. */
  readonly Service: ConsulService
  /** The checks of the node come first. */
  readonly Checks: readonly ConsulCheck[]
}

type CheckState = Pick<ConsulCheck, 'CheckID' | 'Name' | 'Status'> & Partial<ConsulCheck>

const OF_NODE = { ServiceID: '', ServiceName: '', ServiceTags: [] }
const NO_REASON = 'The instance is drained, and no reason was given.'
const SERF_HEALTH = {
  CheckID: NODE_CHECKS.alive,
  Name: 'Serf Health Status',
  Status: 'passing',
  Output: 'Agent alive and reachable',
  ...OF_NODE,
} as const
const NO_SERVICE: ConsulService = {
  ID: NODE_ID,
  Service: '',
  Tags: [],
  Address: '',
  Meta: {},
  Port: 0,
  Weights: { Passing: 1, Warning: 1 },
  EnableTagOverride: false,
}

export function consulEntryOf(
  instance: ShownInstance,
  datacenter: string = DATACENTER,
): ConsulEntry {
  const registration = registrationOf(instance.id, instance.record.content)
  const service = serviceOf(instance, registration)
  const own = statesOf(instance, registration, service.Service)
  const states = [
    ...nodeStatesOf(instance, registration),
    ...(isNode(registration) ? own.map((state) => ({ ...state, ...OF_NODE })) : own),
  ]
  const checks = states.map((state) => ({
    Node: registration.node,
    Notes: '',
    Output: '',
    ServiceID: service.ID,
    ServiceName: service.Service,
    ServiceTags: service.Tags,
    Type: '',
    Definition: {},
    ...state,
  }))
  return { Node: nodeOf(registration, datacenter), Service: service, Checks: checks }
}

/** Returns the entry of a Consul node that has no registration, but that `agent/self` names. */
export function entryOfAgent(node: NodeFields, datacenter: string): ConsulEntry {
  const Checks = [{ Node: node.node, Notes: '', Type: '', Definition: {}, ...SERF_HEALTH }]
  return { Node: nodeOf({ id: NODE_ID, ...node }, datacenter), Service: NO_SERVICE, Checks }
}

/**
 * Returns the Consul registration of an instance. For an instance of another protocol, derives the
 * registration that it would have.
 */
export function registrationOf(storedId: string, content: Content): Registration {
  const own = registrationIn(content.foreign)
  if (own) return own
  const id = originalName(storedId)
  const { host: address = '', port = 0 } = placesOf(content)[0] ?? {}
  const checks = [{ id: `service:${id}`, type: 'ttl' } as const]
  return { id, node: address || id, nodeAddress: address, address, port, checks }
}

function nodeOf(registration: Registration, datacenter: string): ConsulNode {
  const { node, nodeAddress: address = node, nodeId = '', nodeTagged, nodeMeta } = registration
  const isAgent = registration.via !== 'catalog'
  const tagged = taggedAs(address, address)
  return {
    ID: nodeId,
    Node: node,
    Address: address,
    Datacenter: datacenter,
    TaggedAddresses: isAgent ? { lan: address, wan: address, ...tagged } : (nodeTagged ?? null),
    Meta: isAgent ? {} : (nodeMeta ?? null),
  }
}

function serviceOf({ service, record }: ShownInstance, registration: Registration): ConsulService {
  const { content } = record
  const { tags, weight } = content
  // Tools compare a registration with what they have sent, so only `healthRow` adds the weight that
  // a Consul client has registered.
  const metadata = hasRegistration(content)
    ? metadataWithWeight(content)
    : metadataWithAnyWeight(content)
  const {
    [CHECKS_METADATA_KEY]: _checks,
    [MAINTENANCE_KEY]: _ofService,
    [NODE_MAINTENANCE_KEY]: _ofNode,
    ...meta
  } = metadata
  const { id, address = '', port = 0, via } = registration
  const derived = via === 'catalog' ? {} : taggedAs(address, { Address: address, Port: port })
  const tagged = Object.assign(derived, registration.tagged)
  return {
    ID: id,
    Service: originalName(service.name),
    Tags: tags,
    Address: address,
    ...(Object.keys(tagged).length > 0 && { TaggedAddresses: tagged }),
    Meta: meta,
    Port: port,
    Weights: { Passing: Math.round(weight), Warning: registration.warningWeight ?? 1 },
    EnableTagOverride: registration.tagOverride ?? false,
  }
}

/** The tagged addresses that an agent derives from an IP address. */
function taggedAs<T>(address: string, value: T): Record<string, T> {
  const version = isIP(address)
  if (version === 4) return { lan_ipv4: value, wan_ipv4: value }
  return version === 6 ? { lan_ipv6: value, wan_ipv6: value } : {}
}

/**
 * Returns the node's checks: `serfHealth`, and the copies of other node checks that are stored in
 * the service's record.
 */
function nodeStatesOf({ record }: ShownInstance, registration: Registration): CheckState[] {
  const all = statusOverride(record) === 'up' ? [] : (record.content.persistence?.checks ?? [])
  const isFollowed = registration.machine !== undefined
  const states = all.flatMap(({ key, status, output, ofNode }): CheckState[] => {
    const Status = status === 'starting' ? 'critical' : status
    if (key === NODE_CHECKS.alive && (isFollowed || (ofNode && ofNode.name === undefined))) {
      return Status === 'passing' ? [] : [{ ...SERF_HEALTH, Status, Output: output }]
    }
    if (!ofNode) return []
    const { name: Name = '', notes: Notes = '', type: Type = '' } = ofNode
    return [{ CheckID: key, Name, Status, Notes, Output: output, Type, ...OF_NODE }]
  })
  const hasSerf = states.some(({ CheckID }) => CheckID === NODE_CHECKS.alive)
  return hasSerf || registration.via === 'catalog' ? states : [SERF_HEALTH, ...states]
}

function statesOf(instance: ShownInstance, registration: Registration, name: string): CheckState[] {
  const { record } = instance
  const { id, checks = [] } = registration
  const override = statusOverride(record)
  const shown = checksOf(record.content.persistence)
  const states = checks.map((check): CheckState => {
    const own = shown.find((one) => one.id === check.id && one.ofNode === undefined)
    return {
      CheckID: check.id,
      Name: check.name ?? `Service '${name}' check`,
      Notes: check.notes ?? '',
      Type: check.type ?? '',
      ...(override === 'up' ? { Status: 'passing' } : resultOf(own, record.content)),
    }
  })
  const isDrained =
    override === undefined ? record.content.status === 'out_of_service' : override !== 'up'
  const kinds = maintenanceOf(instance)
  if (isDrained && kinds.length === 0 && !isNode(registration)) kinds.push([MAINTENANCE_KEY, ''])
  // Clients apply a node's check to all services of that node, and any caller can name a node. So
  // node maintenance is shown as such only for a registration on the agent's own node.
  const isOnOwnNode = registration.via === undefined && hasRegistration(record.content)
  return [
    ...states,
    ...kinds.map(([kind, reason]) =>
      maintenanceState(isOnOwnNode ? kind : MAINTENANCE_KEY, reason, id),
    ),
  ]
}

function maintenanceState(kind: MaintenanceKey, reason: string, id: string): CheckState {
  const state = {
    Status: 'critical',
    Type: 'maintenance',
    Notes: reason === '' ? NO_REASON : reason,
  } as const
  return kind === MAINTENANCE_KEY
    ? { CheckID: MAINTENANCE_CHECK + id, Name: 'Service Maintenance Mode', ...state }
    : { CheckID: NODE_CHECKS.maintenance, Name: 'Node Maintenance Mode', ...state, ...OF_NODE }
}

/** Returns the result of a check. A check without its own state takes the state of the instance. */
function resultOf(
  own: InstanceCheck | undefined,
  content: Content,
): Pick<ConsulCheck, 'Status' | 'Output'> {
  if (own) return { Status: own.status, Output: own.note }
  return { Status: content.status === 'up' ? 'passing' : 'critical', Output: content.statusReason }
}
