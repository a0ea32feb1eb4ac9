/**
 * The operations on machines by hostname, and the rights that decide who owns a machine.
 *
 * @module
 */

import { MACHINE_SERVICE } from '@rollcall/protocol'
import type {
  DrainAuthor,
  MachineInstances,
  MachineReports,
  MachineViewer,
} from '../../bridges/index.ts'
import type { HostClaimOptions, Machines, PathRights } from '../../catalog/index.ts'
import type { DrainOutcome, InstanceKey, ServiceKey } from '../../instances/index.ts'
import { principalsOf } from '../../security/index.ts'
import { costOfMachine, costOfReport } from '../costs.ts'
import {
  allNames,
  area,
  checkedLater,
  someName,
  type AuditLines,
  type FirstArg,
  type RowNeed,
  type Rows,
  type Scope,
} from '../rows.ts'
import { lineOf, readableBy, service } from './services.ts'

const { reads, writes, writesRoutinely } = area('namespaces')
const services = area('services')

/**
 * The right that reports need. It is the right to write the machine service, because an instance of
 * that service also adds its machine to the tree.
 */
const REPORT = { area: 'services', may: 'write', name: MACHINE_SERVICE } as const
const rightToReport = ({ planes }: Scope): RowNeed => ({
  ...REPORT,
  env: planes.instances.place.env,
})
const reportInSomeEnv = (): RowNeed => ({ ...REPORT, below: 'some' })
const machinesOf = ({ planes }: Scope): Machines => planes.catalog.machines

export const machines = {
  register: writes(reportInSomeEnv, {
    forLimitedRights: (scope, ...args) => {
      scope.demand(rightToReport(scope))
      return machinesOf(scope).register(...args)
    },
    // No audit line for a known machine, because agents repeat this call.
    audit: ([name], placed) => (placed?.created === false ? [] : [{ name }]),
    cost: costOfMachine,
    // Counts as growth of instances, because the agent of a new machine registers the machine
    // before its services.
    growth: () => 'instances',
  }),
  placements: reads(someName, async (scope, hostnames) => {
    const placements = await machinesOf(scope).placements(hostnames)
    return placements.map((paths) => (paths.every((path) => scope.may(path)) ? paths : []))
  }),
  find: reads(checkedLater, (scope, hostname) => machinesOf(scope).find(hostname, viewerOf(scope))),
  lookUp: reads(checkedLater, (scope, name) => machinesOf(scope).lookUp(name, viewerOf(scope))),
  namesAt: reads(checkedLater, (scope, ip) => machinesOf(scope).namesAt(ip, viewerOf(scope))),
  hasBelow: reads(checkedLater, (scope, name) => machinesOf(scope).hasBelow(name, viewerOf(scope))),
  describe: reads(someName, (scope, hostname) =>
    machinesOf(scope).describe(hostname, { ...viewerOf(scope), mayRead: scope.may }),
  ),
  // An agent may read its rules without a right on namespaces. Any other caller gets all the rules
  // or a refusal, because a subset of the rules would name services wrongly.
  agentRules: reads(checkedLater, (scope, hostname) => {
    if (!scope.may(someName())) scope.demand(rightToReport(scope))
    const found = machinesOf(scope).agentRules(hostname, viewerOf(scope))
    if (!found.namespaces.every((ns) => scope.may(ns))) scope.demand(rightToReport(scope))
    return found
  }),
} satisfies Rows<Machines>

export const machineReports = {
  report: writes(reportInSomeEnv, {
    forLimitedRights: (scope, report, reporter) => {
      scope.demand(rightToReport(scope))
      // A principal without a namespace of its own may report for the agents of all machines.
      const options = scope.may(someName()) ? withHostRights(scope, reporter) : reporter
      return scope.planes.machineReports.report(report, options)
    },
    audit: ([{ oldHostname, newHostname }], reported) => {
      const action = reported?.effect
      if (reported && action === undefined) return []
      const isRename = reported ? action === 'rename' : oldHostname !== newHostname
      return [
        isRename ? { name: oldHostname, to: newHostname, action } : { name: newHostname, action },
      ]
    },
    signedArgIndex: 1,
    cost: costOfReport,
  }),
  renew: writesRoutinely(reportInSomeEnv, (scope, hostname) => {
    scope.demand(rightToReport(scope))
    scope.planes.machineReports.renew(hostname)
  }),
  envs: reads(checkedLater, ({ planes, may }) => {
    const agents = { ...REPORT, may: 'read' } as const
    if (!may({ ...agents, below: 'some' })) return undefined
    return planes.machineReports.envs()?.filter(({ env }) => may({ ...agents, env }))
  }),
} satisfies Rows<MachineReports>

export const machineInstances = {
  survey: services.reads(someName, (scope, name, options) => {
    const mayWrite = (key: ServiceKey): boolean =>
      scope.may({ name: key.service, env: key.env, may: 'write' })
    const viewer = { ...machineViewerOf(scope), mayWrite }
    return scope.planes.machineInstances.survey(name, { ...options, viewer })
  }),
  list: {
    all: services.reads(someName, (scope) =>
      scope.planes.machineInstances.list.all(machineViewerOf(scope)),
    ),
  },
  counts: services.reads(someName, (scope) =>
    scope.planes.machineInstances.counts(machineViewerOf(scope)),
  ),
  machineOf: services.reads(service, (scope, ref) =>
    scope.planes.machineInstances.machineOf(ref, machineViewerOf(scope)),
  ),
  // As for the drain of a single instance, no limit refuses these writes.
  drains: {
    drain: services.writesRoutinely(service, {
      audit: patchLines('out_of_service'),
      signedArgIndex: 2,
    }),
    undrain: services.writesRoutinely(service, { audit: patchLines('lift'), signedArgIndex: 1 }),
  },
  log: {
    begin: services.writesRoutinely(someName, {
      forLimitedRights: (scope, name, note) =>
        scope.planes.machineInstances.log.begin(name, { ...note, ...limitsOf(scope) }),
      audit: ([name, note]) => [{ name, action: note?.holdMs === undefined ? 'drain' : 'hold' }],
      signedArgIndex: 1,
    }),
    end: services.writesRoutinely(someName, {
      forLimitedRights: (scope, name, note) =>
        scope.planes.machineInstances.log.end(name, { ...note, ...limitsOf(scope) }),
      audit: ([name], ended) => (ended?.count === 0 ? [] : [{ name, action: 'lift' }]),
      signedArgIndex: 1,
    }),
  },
} satisfies Rows<MachineInstances>

/** Logs a change or a failure as the equivalent patch of the instance. */
function patchLines(action: string): AuditLines<FirstArg<InstanceKey>, DrainOutcome> {
  return ([key], outcome = 'changed') =>
    outcome === 'changed' ? [{ ...lineOf(key), operation: 'instances.set', action }] : []
}

function limitsOf({ caller }: Scope): DrainAuthor {
  return { limited: { principals: principalsOf(caller), rights: caller.rights } }
}

export function machineViewerOf(scope: Scope): MachineViewer {
  const { may } = scope
  const seesMachines =
    may({ area: 'namespaces', name: '', below: 'all' }) || may(rightToReport(scope))
  return {
    paths: viewerOf(scope),
    mayRead: readableBy(scope),
    seesMachines,
    seesServices: may(allNames()),
  }
}

/**
 * Adds to the options the rights that decide whether a write may give a namespace a hostname or a
 * `match` rule.
 */
export function withHostRights<Options extends object>(
  scope: Scope,
  options: Options | undefined,
): Partial<Options> & HostClaimOptions {
  const { planes, caller, may } = scope
  const given: Partial<Options> = options ?? {}
  if (may({ name: '', below: 'all', may: 'write' })) return given
  const ownsNames = (start: string): boolean => {
    const { env } = planes.instances.place
    const need = { area: 'services', may: 'write', name: start, env } as const
    // A rule for all services, such as agents have, does not say which names belong to a team.
    const isOwn = caller.rights.decide(need).rule?.prefix !== ''
    return isOwn && caller.rights.allows({ ...need, below: 'all' })
  }
  return { ...given, hosts: { mayWrite: (name) => may({ name, may: 'write' }), ownsNames } }
}

/**
 * Returns the caller's rights on the namespaces of a machine. An agent may read all of them,
 * because `register` tells it those namespaces too.
 */
function viewerOf(scope: Scope): PathRights {
  const { may } = scope
  return {
    mayRead: (name) => may({ area: 'namespaces', name }) || may(rightToReport(scope)),
    mayWrite: (name) => may({ area: 'namespaces', name, may: 'write' }),
  }
}
