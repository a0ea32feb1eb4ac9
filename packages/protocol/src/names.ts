/**
 * The grammar of names (services, envs, zones and instance ids) and of other texts in requests.
 * `forms.ts` has a description of each pattern for messages.
 *
 * @module
 */

import { RegistryError } from './errors.ts'
import { NAME_MAX_LENGTH } from './limits.ts'

/** `A-Z a-z 0-9 . _ - : /`, no `..`, no leading slash. A string, because JSON schemas use it. */
export const NAME_PATTERN = '^(?!/)(?!.*\\.\\.)[A-Za-z0-9._:/-]+$'

const NAME = new RegExp(NAME_PATTERN)

/** Returns whether the text is a valid name of a service, env, zone or instance. */
export function isName(text: string): boolean {
  return text.length <= NAME_MAX_LENGTH && NAME.test(text)
}

/** `scheme://host:port`, with an IPv6 host in brackets. */
export const ADDRESS_PATTERN =
  '^[A-Za-z][A-Za-z0-9+.-]*://(\\[[0-9A-Fa-f:.%]+\\]|[A-Za-z0-9._-]+):[0-9]{1,5}(/\\S*)?$'

export const HOST_NAME_PATTERN = '^[A-Za-z0-9._-]+$'
/** Matches a host name. The annotation lets bundlers omit it from the browser SDK. */
export const HOST_NAME: RegExp = /* @__PURE__ */ new RegExp(HOST_NAME_PATTERN)

/**
 * The name of a namespace, which is one segment of a path. The catalog validates non-ASCII
 * characters, since many JSON Schema implementations lack Unicode character classes.
 */
export const NAMESPACE_NAME_PATTERN = '^[^\\x00-,./:-`{-\\x7f]+$'

/** The duration of a long poll: `30s`, `500ms`, `2m`; a plain number is milliseconds. */
export const WAIT_PATTERN = '^[0-9]{1,9}(ms|s|m)?$'

/** The id of a lease in a path. */
export const LEASE_ID_PATTERN = '^[1-9][0-9]{0,15}$'

/** Whether the path of a namespace is at or below another. The path of the root is empty. */
export function isAtOrBelow(path: string, top: string): boolean {
  return top === '' || path === top || path.startsWith(`${top}/`)
}

/** Reserved for the services that the agent and the registry register themselves. */
export const RESERVED_PREFIX = 'infra.'
export const MACHINE_SERVICE = 'infra.machine'
/**
 * The service with an instance for each agent that waits while a newer agent has its hostname. A
 * right for the prefix `infra.machine` covers it. Its metadata has the `WAITING_KEYS`.
 */
export const WAITING_SERVICE = 'infra.machine-waiting'
export const WAITING_KEYS = {
  machine: 'machine',
  addresses: 'addresses',
  pid: 'pid',
  startedAt: 'started-at',
} as const
export const DISCOVERY_SERVICE = 'infra.discovery'
/** The service with an instance for each Consul node that exists independently of its services. */
export const CONSUL_NODE_SERVICE = 'infra.consul-node'
/** The service with an instance for each `rollcall mirror`. Its metadata has the `MIRROR_KEYS`. */
export const MIRROR_SERVICE = 'infra.mirror'
export const MIRROR_KEYS = {
  system: 'system',
  name: 'name',
  scope: 'scope',
  reportedAt: 'reported-at',
  lastSuccess: 'last-success',
} as const
/** The service whose instances `rollcall doctor --probe` registers for a moment. */
export const PROBE_SERVICE = 'infra.probe'

/** Whether the commands of Rollcall register the instances of this reserved service, like any client. */
export function isRegisteredByCommands(service: string): boolean {
  return [MACHINE_SERVICE, WAITING_SERVICE, MIRROR_SERVICE, PROBE_SERVICE].includes(service)
}

export function isReserved(name: string): boolean {
  return name.startsWith(RESERVED_PREFIX)
}

/** Whether callers may change the instances of a reserved service, although they cannot register one. */
export function isOpenToChanges(service: string): boolean {
  return service === CONSUL_NODE_SERVICE
}

export function reservedName(service: string): RegistryError {
  const message = `Names under "${RESERVED_PREFIX}" are reserved for the registry; choose another name than "${service}".`
  return new RegistryError('forbidden', message, { details: { service } })
}

/** Whether all clients of a protocol are applications. None of them may use a reserved name. */
export function isForApplications(protocol: string | undefined): boolean {
  return protocol === 'eureka' || protocol === 'nacos' || protocol === 'sentinel'
}

/** The metadata key that lists an instance's checks, separated by spaces. */
export const CHECKS_METADATA_KEY = 'rollcall.checks'
/**
 * The metadata key that marks a drain as Consul's maintenance mode of a service.
 * `NODE_MAINTENANCE_KEY` does so for a node. The value is the reason.
 */
export const MAINTENANCE_KEY = 'rollcall.maintenance'
export const NODE_MAINTENANCE_KEY = 'rollcall.node-maintenance'

/** Returns the protocol that has marked a drain as its own in the metadata of an instance. */
export function markedProtocol(metadata: object): 'consul' | 'nacos' | undefined {
  if (MAINTENANCE_KEY in metadata || NODE_MAINTENANCE_KEY in metadata) return 'consul'
  return 'rollcall.enabled' in metadata ? 'nacos' : undefined
}

/**
 * Releases before 0.6.0 stored this protocol's status overrides like an operator's, and a
 * deregistration through this protocol removed both kinds. A deregistration still removes the
 * overrides that such a release has set.
 */
export const ONCE_UNLABELLED_PROTOCOL = 'eureka'

/**
 * The metadata keys of an instance that the mirror has copied from Kubernetes. The values of
 * `service` and `pod` are `NAMESPACE/NAME`.
 */
export const KUBERNETES_KEYS = {
  cluster: 'kubernetes-cluster',
  service: 'kubernetes-service',
  pod: 'kubernetes-pod',
} as const

/** The id of a change in the history of resources. */
export const CHANGE_ID_PATTERN = '^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$'
