/**
 * The record of a registration made through Consul's API. The instance keeps it in the fact
 * `foreign`. Fields that have their default value are omitted, because every node holds this text
 * for every instance. Pure.
 *
 * @module
 */

import { isIP } from 'node:net'
import { isLoopback, signerOf } from '@rollcall/protocol'
import { Type, type Static } from 'typebox'
import { Compile, type Validator } from 'typebox/compile'
import type { Definition, SelfRegistration } from '../catalog/index.ts'
import {
  foreignFact,
  foreignFields,
  isForeignOf,
  mayHaveField,
  registrantOf,
} from '../instances/index.ts'

/**
 * The machine of a caller. It represents the Consul agent, within which the caller's ids are
 * unique.
 */
export interface Agent {
  /** The name of its node, or `PROXY`. */
  readonly name: string
  /** Undefined for `PROXY`. */
  readonly address: string | undefined
  /** Whether the caller is known to be an application, which registers only itself. */
  readonly isApplication?: boolean
}

/** All callers behind proxies that are not trusted are one agent with this name. */
export const PROXY = ''

/** The id in the registration of a node itself. No service has this id. */
export const NODE_ID = ''

/** An optional field may also be undefined, since encoding the record drops it. */
type Sparse<T> = { [Name in keyof T]: undefined extends T[Name] ? T[Name] | undefined : T[Name] }

const Text = Type.Optional(Type.String())
const Texts = Type.Optional(Type.Record(Type.String(), Type.String()))

const KeptCheck = Type.Object({
  id: Type.String(),
  name: Text,
  notes: Text,
  /** Omitted for a check of `catalog/register` that nothing runs. */
  type: Type.Optional(Type.Enum(['http', 'tcp', 'grpc', 'ttl'])),
  removeAfterMs: Type.Optional(Type.Integer()),
})
export type KeptCheck = Sparse<Static<typeof KeptCheck>>

const IgnoredCall = Type.Object({ from: Type.String(), principal: Text, atMs: Type.Integer() })
export type IgnoredCall = Sparse<Static<typeof IgnoredCall>>

const Registration = Type.Object({
  /** `NODE_ID` in the registration of the node itself. */
  id: Type.String(),
  /** The name of its node: the agent of the caller, or the `Node` of `catalog/register`. */
  node: Type.String(),
  /** Default: `node`. */
  nodeAddress: Text,
  /** `proxy`: the caller is unknown, and `node` is the host of the service. */
  via: Type.Optional(Type.Enum(['proxy', 'catalog'])),
  nodeId: Text,
  nodeMeta: Texts,
  nodeTagged: Texts,
  /** Only for a node: the id in `infra.machine` whose presence decides its check `serfHealth`. */
  machine: Text,
  address: Text,
  port: Type.Optional(Type.Integer()),
  tagged: Type.Optional(
    Type.Record(Type.String(), Type.Object({ Address: Type.String(), Port: Type.Integer() })),
  ),
  warningWeight: Type.Optional(Type.Integer()),
  tagOverride: Type.Optional(Type.Boolean()),
  /** The id of each check is also its key in the definition. */
  checks: Type.Optional(Type.Array(KeptCheck)),
  /** The agents that have or had this id, if there are several. `true`: too many to name. */
  agents: Type.Optional(Type.Union([Type.Array(Type.String()), Type.Literal(true)])),
  /** Whether a replica with this id and agent was refused. It may still send calls with the id. */
  isContested: Type.Optional(Type.Boolean()),
  /** A deregistration that was ignored, although its sender kept running. Only for `explain`. */
  ignored: Type.Optional(IgnoredCall),
})
export type Registration = Sparse<Omit<Static<typeof Registration>, 'checks'>> & {
  checks?: KeptCheck[]
}

let validator: Validator | undefined

/** Whether an instance was registered through Consul's API. It does not decode or check the record. */
export function hasRegistration({ foreign }: { readonly foreign: string }): boolean {
  return isForeignOf('consul', foreign)
}

/** Returns undefined for an instance of another protocol, and for a fact that is not valid. */
export function registrationIn(foreign: string): Registration | undefined {
  const fields = foreignFields('consul', foreign)
  const whole = fields && !('id' in fields) ? { id: NODE_ID, ...fields } : fields
  return whole && (validator ??= Compile(Registration)).Check(whole)
    ? (whole as Registration)
    : undefined
}

/**
 * Encodes a registration as the fact `foreign`. The fact of a node has no id, so that releases
 * before 0.4.0 do not mistake it for a service.
 */
export function foreignOf(registration: Registration): string {
  if (!isNode(registration)) return foreignFact('consul', registration)
  const { id: _id, node, ...others } = registration
  return foreignFact('consul', { node, ...others })
}

export function isNode({ id }: Pick<Registration, 'id'>): boolean {
  return id === NODE_ID
}

/**
 * Returns the name of the agent, or undefined for a registration made with `catalog/register`,
 * which belongs to no agent.
 */
export function agentIn({ via, node }: Registration): string | undefined {
  if (via === 'catalog') return undefined
  return via === 'proxy' ? PROXY : node
}

/** The address at which clients call the service. */
export function addressIn({ address, nodeAddress, node }: Registration): string {
  return address ?? nodeAddress ?? node
}

/** Returns the host that distinguishes a registration from other registrations with the same id. */
export function hostIn(registration: Registration): string {
  const address = addressIn(registration)
  return registration.via === 'catalog' || isLoopback(address) ? registration.node : address
}

/**
 * Returns the IPv6 address of an instance that is registered with an IPv4 address, or the reverse.
 * Clients give it in the `TaggedAddresses` of the service. The tagged addresses of the node are
 * used if the service has no address of its own.
 */
export function secondFamilyOf({ foreign }: { readonly foreign: string }): string | undefined {
  const registration = mayHaveField(foreign, 'lan_ipv') ? registrationIn(foreign) : undefined
  const first = registration ? isIP(addressIn(registration).replace(/^\[|\]$/g, '')) : 0
  if (!registration || first === 0) return undefined
  const { address, tagged, nodeTagged } = registration
  const second = first === 4 ? 6 : 4
  const tag = `lan_ipv${second}`
  const host = tagged?.[tag]?.Address ?? (address === undefined ? nodeTagged?.[tag] : undefined)
  return host !== undefined && isIP(host) === second && !isLoopback(host) ? host : undefined
}

/** Recognizes the definitions of the agent API, which a restore of the catalog must keep. */
export function selfRegistrationOf(definition: Definition): SelfRegistration | undefined {
  const { foreign = '', registrant = '' } = definition
  const registration = registrationIn(foreign)
  if (!registration || registration.via === 'catalog') return undefined
  return {
    localId: JSON.stringify([registration.node, registration.id]),
    principal: signerOf(registrantOf({ foreign, registrant }).principal ?? '').principal,
    isService: !isNode(registration),
  }
}
