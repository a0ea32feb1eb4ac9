/**
 * The operations on services, their instances and their consumers.
 *
 * @module
 */

import { DISCOVERY_SERVICE, NODE_MAINTENANCE_KEY } from '@rollcall/protocol'
import { aliasesOf, omittedAliasesOf, withoutAliases } from '../../bridges/index.ts'
import {
  PORT_SERVICE,
  type InstancePlane,
  type InstanceRef,
  type Patch,
  type RegisteredInstance,
  type CancelOutcome,
  type RegisterRequest,
  type ServiceKey,
} from '../../instances/index.ts'
import type { AuditSubject } from '../../security/index.ts'
import {
  costOfConnected,
  costOfDefinition,
  costOfDryRun,
  costOfPatch,
  costOfRegistration,
} from '../costs.ts'
import type { Planes } from '../planes.ts'
import {
  area,
  checkedLater,
  oneName,
  OPEN_METHOD,
  OPEN_PROPERTY,
  someName,
  type AuditedEffect,
  type FirstArg,
  type RowNeed,
  type Rows,
  type Scope,
} from '../rows.ts'

const { reads, readsAsWriter, removes, writes, writesRoutinely } = area('services')

/** The records of auxiliary ports describe the listeners of all services. */
export const service = ({ service: name, env }: ServiceKey): Exclude<RowNeed, string> =>
  name === PORT_SERVICE ? { name: '', env, below: 'all' } : { name, env }
const namesOf = ({ planes }: Scope): InstancePlane['names'] => planes.instances.names

export const lineOf = ({ service: name, env, id }: InstanceRef): AuditSubject => ({ name, env, id })
const instanceLine = ([ref]: FirstArg<InstanceRef>): AuditSubject[] => [lineOf(ref)]

/**
 * If a cancel also lifts an override, the audit line of the equivalent patch precedes the line of
 * the cancel.
 */
function cancelLines(line: AuditSubject, outcome: CancelOutcome | undefined): AuditedEffect[] {
  return outcome?.hasLifted
    ? [{ ...line, operation: 'instances.set', action: 'lift' }, line]
    : [line]
}

function registrationLines(
  [{ ref }]: FirstArg<{ readonly ref: InstanceRef }>,
  result: RegisteredInstance | undefined,
): AuditSubject[] {
  if (result?.isRenewal) return []
  const omitted = omittedAliasesOf(result?.instance.record.content.foreign ?? '')
  if (omitted.length === 0) return [lineOf(ref)]
  return [lineOf(ref), { ...lineOf(ref), action: 'omit_alias', to: omitted.join(',') }]
}

/**
 * Omits the aliases that the caller may not write. A refusal would stop ordinary applications, since
 * Netflix's client sends `HOST:PORT` as its alias by default.
 */
function withAllowedAliases({ may }: Scope, request: RegisterRequest): RegisterRequest {
  const { ref, facts } = request
  const { foreign = '' } = facts
  // Eureka clients write an alias in any letter case, so the right for its lowercase spelling is
  // enough too.
  const omitted = aliasesOf(ref.service, foreign).filter(
    (alias) => ![alias.toLowerCase(), alias].some((name) => may({ name, env: ref.env })),
  )
  if (omitted.length === 0) return request
  return { ...request, facts: { ...facts, foreign: withoutAliases(foreign, omitted) } }
}

/** Name look-ups behave as if a name that the caller may not read did not exist. */
const names = {
  inAnyCase: reads(checkedLater, (scope, key) =>
    namesOf(scope).inAnyCase(key).filter(readableBy(scope)),
  ),
  inAnySpelling: reads(checkedLater, (scope, key) =>
    namesOf(scope)
      .inAnySpelling(key)
      .filter((one) => scope.may(serviceOrNodes(one))),
  ),
  withAlias: reads(checkedLater, (scope, key) =>
    namesOf(scope).withAlias(key).filter(readableBy(scope)),
  ),
  endingIn: reads(checkedLater, (scope, key) =>
    namesOf(scope)
      .endingIn(key)
      ?.filter((one) => scope.may(serviceOrNodes(one))),
  ),
  // Fronts resolve an id before a write, so it matches only instances that the caller may write.
  instance: readsAsWriter(checkedLater, (scope, ref) =>
    namesOf(scope).instance(ref, (key) => scope.may(service(key))),
  ),
  // Without the right, the ref stays as it is, and the write that follows is refused.
  atAddress: readsAsWriter(checkedLater, (scope, ref, kind) =>
    scope.may(service(ref)) ? namesOf(scope).atAddress(ref, kind) : ref,
  ),
  listen: reads(someName),
} satisfies Rows<InstancePlane['names']>

export const instances = {
  place: OPEN_PROPERTY,
  revision: OPEN_PROPERTY,
  listRevision: OPEN_PROPERTY,
  leadingMs: OPEN_PROPERTY,
  gap: OPEN_PROPERTY,
  gapToPeers: OPEN_PROPERTY,
  token: OPEN_METHOD,
  siteNames: OPEN_METHOD,
  deliveredToken: OPEN_METHOD,
  register: writes(({ ref }) => service(ref), {
    forLimitedRights: (scope, request) =>
      scope.planes.instances.register(withAllowedAliases(scope, request)),
    audit: registrationLines,
    signedArgIndex: 0,
    cost: costOfRegistration,
  }),
  renew: writesRoutinely(service),
  beat: writesRoutinely(service, {
    audit: (args, beat) => (beat?.isRevived === true ? instanceLine(args) : []),
  }),
  renewMany: writesRoutinely((items) => (items.length > 0 ? items.map(service) : someName())),
  set: writes(needOfPatch, { audit: patchLine, signedArgIndex: 2, cost: costOfPatch }),
  setAnywhere: writes(needOfPatch, { audit: patchLine, signedArgIndex: 2, cost: costOfPatch }),
  cancel: removes(service, { audit: instanceLine, signedArgIndex: 2 }),
  cancelAnywhere: removes(service, {
    audit: ([ref], outcome) => cancelLines(lineOf(ref), outcome),
    signedArgIndex: 2,
  }),
  protect: writes(service, {
    audit: ([{ service: name, env }, action]) => [{ name, env, action }],
  }),
  instance: reads(serviceOrNodes),
  snapshot: reads(serviceOrNodes),
  revisionOf: reads(serviceOrNodes),
  resume: reads(serviceOrNodes),
  subscribe: reads(serviceOrNodes),
  flush: reads(serviceOrNodes),
  zonesWith: reads(serviceOrNodes),
  resolve: reads(service),
  shipped: reads(service),
  roll: reads(service),
  explain: reads(service, (scope, query) =>
    scope.planes.instances.explain({
      ...query,
      among: readableBy(scope),
      hidesLimits: !scope.may({ area: 'operator', may: 'read', name: '', below: 'all' }),
    }),
  ),
  duplicatesOf: reads(service, (scope, query) =>
    scope.planes.instances.duplicatesOf({ ...query, among: readableBy(scope) }),
  ),
  auxiliaryPorts: reads(someName, (scope) =>
    scope.planes.instances.auxiliaryPorts(readableBy(scope)),
  ),
  lookBack: reads(service, (scope, query) =>
    scope.planes.instances.lookBack({ ...query, among: readableBy(scope) }),
  ),
  elsewhere: reads(serviceOrNodes, ({ planes, may }, key) =>
    planes.instances.elsewhere(key).filter(({ env }) => may({ name: key.service, env })),
  ),
  list: reads(
    ({ prefix = '', env }) => ({ name: prefix, env, below: 'some' }),
    (scope, query) => scope.planes.instances.list({ ...query, among: readableBy(scope) }),
  ),
  serviceKeys: reads(someName, (scope) => scope.planes.instances.serviceKeys(readableBy(scope))),
  subscribeAll: reads(someName, ({ planes, may }, listener) =>
    planes.instances.subscribeAll((key, entry) => {
      if (may(service(key))) listener(key, entry)
    }),
  ),
  changedSince: reads(someName, (scope, revision) =>
    scope.planes.instances.changedSince(revision)?.filter(readableBy(scope)),
  ),
  readable: reads(checkedLater, ({ may }, env) =>
    may({ name: '', env, below: 'all' }) ? undefined : (name) => may({ name, env }),
  ),
  names,
} satisfies Rows<InstancePlane>

export const locations = {
  // It needs no right, because it only computes from an instance that the caller has already read.
  offered: OPEN_METHOD,
  // These need no right, because they only select among the addresses of a machine that the caller
  // has already read.
  unofferedOn: OPEN_METHOD,
  offersVersion: OPEN_METHOD,
  instancesAt: reads(service),
  hostAddresses: { of: reads(someName) },
  byAddress: {
    servicesAt: reads(checkedLater, async (scope, ip) =>
      (await scope.planes.locations.byAddress.servicesAt(ip)).filter(readableBy(scope)),
    ),
  },
} satisfies Rows<Planes['locations']>

export const overdue = {
  of: reads(service),
  all: reads(someName, async (scope) =>
    (await scope.planes.overdue.all()).filter(readableBy(scope)),
  ),
} satisfies Rows<Planes['overdue']>

export const persistent = {
  register: writes(({ ref }) => service(ref), {
    audit: registrationLines,
    signedArgIndex: 0,
    cost: costOfDefinition,
  }),
  // It changes the registration, so it is logged as a registration.
  setHealth: writes(({ ref }) => service(ref), {
    audit: ([{ ref }], outcome) =>
      typeof outcome === 'string' || outcome?.isRenewal
        ? []
        : [{ ...lineOf(ref), operation: 'persistent.register' }],
    signedArgIndex: 0,
  }),
  report: writesRoutinely(service, {
    audit: ([ref, { key, status }], outcome) =>
      outcome === undefined || outcome === 'changed'
        ? [{ ...lineOf(ref), type: key, action: status }]
        : [],
    signedArgIndex: 1,
  }),
  validate: readsAsWriter(({ ref }) => service(ref), { cost: costOfDryRun }),
  bodyOf: readsAsWriter(service),
  replaceForeign: writesRoutinely(service),
} satisfies Rows<Planes['persistent']>

export const connected = {
  register: writes(service, {
    audit: ([{ service: name, env, instances }], changes) =>
      changes
        ? [
            ...changes.registered.map(lineOf),
            ...changes.cancelled.flatMap((one) =>
              cancelLines({ ...lineOf(one), action: 'cancel' }, one),
            ),
          ]
        : [{ name, env, id: instances[0]?.id }],
    signedArgIndex: 0,
    cost: costOfConnected,
  }),
  cancel: removes(service, {
    audit: ([{ service: name, env }], cancelled) =>
      cancelled?.flatMap((one) => cancelLines(lineOf(one), one)) ?? [{ name, env }],
    signedArgIndex: 0,
  }),
} satisfies Rows<Planes['connected']>

/**
 * These operations reveal the addresses and principals that use a service or a key, so they need
 * the right to write that service or key.
 */
export const consumers = {
  of: readsAsWriter(service, (scope, key, query) =>
    scope.planes.consumers.of(key, { ...query, among: readableBy(scope) }),
  ),
  dependenciesOf: readsAsWriter(service, (scope, key) =>
    scope.planes.consumers.dependenciesOf(key, { among: readableBy(scope) }),
  ),
  watchersOf: area('keys').readsAsWriter(oneName, (scope, key, query) =>
    scope.planes.consumers.watchersOf(key, { ...query, among: readableBy(scope) }),
  ),
  // It names no caller, so the right to read is enough.
  usage: reads(someName, (scope) => scope.planes.consumers.usage({ among: readableBy(scope) })),
  // A part of the answer to `explain`. A caller who may only read gets that answer without it.
  askingFor: readsAsWriter(checkedLater, async (scope, key) =>
    scope.may(service(key))
      ? scope.planes.consumers.askingFor(key, { among: readableBy(scope) })
      : undefined,
  ),
  // Also a part of the answer to `explain`.
  weightWarningFor: readsAsWriter(checkedLater, async (scope, key, weighting) =>
    scope.may(service(key))
      ? scope.planes.consumers.weightWarningFor(key, weighting, { among: readableBy(scope) })
      : undefined,
  ),
} satisfies Rows<Planes['consumers']>

/**
 * Clients find the nodes in `infra.discovery`, so the right to read any service is enough to read
 * that service.
 */
function serviceOrNodes(key: ServiceKey): RowNeed {
  return key.service === DISCOVERY_SERVICE ? someName() : service(key)
}

export function readableBy({ may }: Scope): (key: ServiceKey) => boolean {
  return (key) => may({ ...service(key), area: 'services', may: 'read' })
}

/**
 * Returns the right for a patch. The maintenance of a whole node affects the instances of every
 * service on it, so it needs the right for all services. A patch with a `kind` comes from the
 * Consul bridge, which knows those services and has already checked the rights for them.
 */
function needOfPatch(key: ServiceKey, patch: Patch): RowNeed {
  const reason = patch.metadata?.[NODE_MAINTENANCE_KEY] ?? patch.overlay?.[NODE_MAINTENANCE_KEY]
  const claimsNode = reason !== undefined && !('kind' in patch)
  return claimsNode ? { name: '', env: key.env, below: 'all' } : service(key)
}

function patchLine([ref, patch]: readonly [InstanceRef, Patch, ...unknown[]]): AuditSubject[] {
  const { statusOverride } = patch
  return [{ ...lineOf(ref), action: statusOverride === null ? 'lift' : statusOverride }]
}
