/**
 * The operations on services, and on the machines of Sentinel clients, which are services too.
 *
 * @module
 */

import { DISCOVERY_SERVICE } from '@rollcall/protocol'
import {
  claimsNode,
  SENTINEL_ENV,
  type Locations,
  type OverdueHeartbeats,
  type PersistentInstances,
  type SentinelDirectory,
} from '../../bridges/index.ts'
import {
  aliasesOf,
  inEnvOrder,
  omittedAliasesOf,
  withoutAliases,
  type InstancePlane,
  type InstanceRef,
  type Patch,
  type Registered,
  type RegisterRequest,
  type ServiceKey,
} from '../../instances/index.ts'
import type { AuditSubject } from '../../security/index.ts'
import { ofDefinition, ofDryRun, ofPatch, ofRegistration, ofSentinelBeat } from '../costs.ts'
import {
  area,
  FACT,
  OPEN,
  some,
  type First,
  type Rules,
  type Scope,
  type Touched,
} from '../rules.ts'

const services = area('services')

const service = ({ service: name, env }: ServiceKey): Touched => ({ name, env })
const app = (name: string): Touched => ({ name, env: SENTINEL_ENV })

const nothing = (): [] => []
const namesOf = ({ planes }: Scope): InstancePlane['names'] => planes.instances.names

const instance = ([{ service: name, env, id }]: First<InstanceRef>): AuditSubject[] => [
  { name, env, id },
]

function registered(
  [{ ref }]: First<{ readonly ref: InstanceRef }>,
  result: Registered | undefined,
): AuditSubject[] {
  if (result?.isRenewal) return []
  const lines = instance([ref])
  const omitted = omittedAliasesOf(result?.instance.record.content.foreign ?? '')
  if (omitted.length === 0) return lines
  return [...lines, { ...lines[0], action: 'omit_alias', to: omitted.join(',') }]
}

/**
 * Omits the aliases that the caller may not write. A refusal would stop ordinary applications, since
 * Netflix's client sends `HOST:PORT` as its alias by default.
 */
function withAllowedAliases({ may }: Scope, request: RegisterRequest): RegisterRequest {
  const { ref, facts } = request
  const { foreign = '' } = facts
  // Clients of Eureka write an alias in any case, so its spelling in lower case is enough too.
  const omitted = aliasesOf(ref.service, foreign).filter(
    (alias) => ![alias.toLowerCase(), alias].some((name) => may({ name, env: ref.env })),
  )
  if (omitted.length === 0) return request
  return { ...request, facts: { ...facts, foreign: withoutAliases(foreign, omitted) } }
}

/** A name that the caller may not read does not exist. */
const names = {
  inAnyCase: services.reads(nothing, (scope, key) =>
    namesOf(scope).inAnyCase(key).filter(readableBy(scope)),
  ),
  inAnySpelling: services.reads(nothing, (scope, key) =>
    namesOf(scope)
      .inAnySpelling(key)
      .filter((one) => scope.may(serviceOrNodes(one))),
  ),
  withAlias: services.reads(nothing, (scope, key) =>
    namesOf(scope).withAlias(key).filter(readableBy(scope)),
  ),
  endingIn: services.reads(nothing, (scope, key) =>
    namesOf(scope)
      .endingIn(key)
      ?.filter((one) => scope.may(serviceOrNodes(one))),
  ),
  // A write follows, so an id means only the instances that the caller may write.
  instance: services.renews(nothing, (scope, ref) =>
    namesOf(scope).instance(ref, (key) => scope.may(service(key))),
  ),
  // The write that follows is refused under its own name.
  atAddress: services.renews(nothing, (scope, ref, kind) =>
    scope.may(service(ref)) ? namesOf(scope).atAddress(ref, kind) : ref,
  ),
  listen: services.reads(some),
} satisfies Rules<InstancePlane['names']>

export const instances = {
  place: FACT,
  revision: FACT,
  leadingMs: FACT,
  gap: FACT,
  gapToPeers: FACT,
  token: OPEN,
  deliveredToken: OPEN,
  register: services.writes(({ ref }) => service(ref), {
    limited: (scope, request) =>
      scope.planes.instances.register(withAllowedAliases(scope, request)),
    audit: registered,
    signs: 0,
    costs: ofRegistration,
  }),
  renew: services.renews(service),
  beat: services.renews(service, {
    audit: (args, beat) => (beat?.isRevived === true ? instance(args) : []),
  }),
  renewMany: services.renews((items) => (items.length > 0 ? items.map(service) : some())),
  set: services.writes(patchedServices, { audit: patched, signs: 2, costs: ofPatch }),
  setAnywhere: services.writes(patchedServices, { audit: patched, signs: 2, costs: ofPatch }),
  cancel: services.removes(service, { audit: instance, signs: 2 }),
  cancelAnywhere: services.removes(service, { audit: instance, signs: 2 }),
  protect: services.writes(service, {
    audit: ([{ service: name, env }, action]) => [{ name, env, action }],
  }),
  instance: services.reads(serviceOrNodes),
  snapshot: services.reads(serviceOrNodes),
  revisionOf: services.reads(serviceOrNodes),
  resume: services.reads(serviceOrNodes),
  subscribe: services.reads(serviceOrNodes),
  flush: services.reads(serviceOrNodes),
  zonesWith: services.reads(serviceOrNodes),
  resolve: services.reads(service),
  shipped: services.reads(service),
  roll: services.reads(service),
  explain: services.reads(service, (scope, query) =>
    scope.planes.instances.explain({ ...query, among: readableBy(scope) }),
  ),
  lookBack: services.reads(service, (scope, query) =>
    scope.planes.instances.lookBack({ ...query, among: readableBy(scope) }),
  ),
  elsewhere: services.reads(serviceOrNodes, ({ planes, may }, key) =>
    planes.instances.elsewhere(key).filter(({ env }) => may({ name: key.service, env })),
  ),
  list: services.reads(
    ({ prefix = '', env }) => ({ name: prefix, env, below: 'some' }),
    (scope, query) => scope.planes.instances.list({ ...query, among: readableBy(scope) }),
  ),
  // The order of the table would show in which env a hidden service came first.
  serviceKeys: services.reads(some, (scope) =>
    inEnvOrder([...scope.planes.instances.serviceKeys()].filter(readableBy(scope))),
  ),
  subscribeAll: services.reads(some, ({ planes, may }, listener) =>
    planes.instances.subscribeAll((key, entry) => {
      if (may(service(key))) listener(key, entry)
    }),
  ),
  changedSince: services.reads(some, (scope, revision) =>
    scope.planes.instances.changedSince(revision)?.filter(readableBy(scope)),
  ),
  readable: services.reads(nothing, ({ may }, env) =>
    may({ name: '', env, below: 'all' }) ? undefined : (name) => may({ name, env }),
  ),
  names,
} satisfies Rules<InstancePlane>

export const locations = {
  // It only computes from an instance that the caller has read.
  offered: OPEN,
  instancesAt: services.reads(service),
  hostAddresses: { of: services.reads(some) },
  byAddress: {
    servicesAt: services.reads(nothing, async (scope, ip) =>
      (await scope.planes.locations.byAddress.servicesAt(ip)).filter(readableBy(scope)),
    ),
  },
} satisfies Rules<Locations>

export const overdue = {
  of: services.reads(service),
  all: services.reads(some, async (scope) =>
    (await scope.planes.overdue.all()).filter(readableBy(scope)),
  ),
} satisfies Rules<OverdueHeartbeats>

export const persistent = {
  register: services.writes(({ ref }) => service(ref), {
    audit: registered,
    signs: 0,
    costs: ofDefinition,
  }),
  report: services.renews(service, {
    audit: ([ref, { key, status }], outcome) =>
      outcome === undefined || outcome === 'changed'
        ? [{ ...instance([ref])[0], type: key, action: status }]
        : [],
    signs: 1,
  }),
  validate: services.renews(({ ref }) => service(ref), { costs: ofDryRun }),
  bodyOf: services.renews(service),
  replaceForeign: services.renews(service),
} satisfies Rules<PersistentInstances>

export const sentinel = {
  beat: services.renews((heartbeat) => app(heartbeat.app), {
    audit: ([{ app: name, ip, port }], hasAppeared) =>
      hasAppeared === false ? [] : [{ name, env: SENTINEL_ENV, id: `${ip}:${port}` }],
    signs: 2,
    costs: ofSentinelBeat,
  }),
  remove: services.removes(app, {
    audit: ([name, { ip, port }], isRemoved) =>
      isRemoved === false ? [] : [{ name, env: SENTINEL_ENV, id: `${ip}:${port}` }],
    signs: 2,
  }),
  find: services.reads(app),
  names: services.reads(
    () => ({ name: '', env: SENTINEL_ENV, below: 'some' }),
    ({ planes, may }) => planes.sentinel.names().filter((name) => may(app(name))),
  ),
  list: area('sentinel').reads(some, ({ planes, may }, query) =>
    planes.sentinel.list({ ...query, among: may }),
  ),
} satisfies Rules<SentinelDirectory>

/** Clients find the nodes in `infra.discovery`, so the right to read any service includes it. */
function serviceOrNodes(key: ServiceKey): Touched {
  return key.service === DISCOVERY_SERVICE ? some() : service(key)
}

function readableBy({ may }: Scope): (key: ServiceKey) => boolean {
  return (key) => may(service(key))
}

function patchedServices(key: ServiceKey, patch: Patch): Touched {
  return claimsNode(patch) ? { name: '', env: key.env, below: 'all' } : service(key)
}

function patched([ref, patch]: readonly [InstanceRef, Patch, ...unknown[]]): AuditSubject[] {
  const { statusOverride } = patch
  return [{ ...instance([ref])[0], action: statusOverride === null ? 'lift' : statusOverride }]
}
