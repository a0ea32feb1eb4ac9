/**
 * The metrics of persistent instances.
 *
 * @module
 */

import type { MetricDefinition, SplitDefinition } from './definition.ts'

export const CHECK_GAUGES = {
  persistentInstances: {
    name: 'rollcall_persistent_instances',
    unit: 'instances',
    help: 'Definitions of persistent instances in the catalog.',
  },
  persistentKept: {
    name: 'rollcall_persistent_instances_kept',
    unit: 'instances',
    help: 'Persistent instances that this node renews and checks.',
  },
  persistentRefused: {
    name: 'rollcall_persistent_instances_refused',
    unit: 'instances',
    help: 'Persistent instances of this node with a check whose address it may not call.',
  },
  sentinelKept: {
    name: 'rollcall_sentinel_machines_kept',
    unit: 'machines',
    help: 'Healthy machines of Sentinel to which this node sends stored rules.',
  },
  sentinelBehind: {
    name: 'rollcall_sentinel_machines_behind',
    unit: 'machines',
    help: 'Those of them that are not known to have the stored rules.',
  },
} as const satisfies Record<string, MetricDefinition>

export const CHECK_COUNTERS = {
  checks: {
    name: 'rollcall_checks_total',
    unit: 'checks',
    help: 'Checks that this node has run. A skipped one has no result, because the node lacked a socket or the address of a name, or was cut off and got no answer.',
    label: 'outcome',
    values: ['passed', 'failed', 'skipped'],
  },
  checkerFaults: {
    name: 'rollcall_checker_faults_total',
    unit: 'checks',
    help: 'Checks for which the resolver of this node failed, or its machine lacked a resource such as a file or a port. Such a fault changes no status.',
    label: 'cause',
    values: ['resolver', 'resources'],
  },
  sentinelCalls: {
    name: 'rollcall_sentinel_calls_total',
    unit: 'calls',
    help: "Calls of this node to the command ports of Sentinel's machines. A rejected one got a status other than 200.",
    label: 'outcome',
    values: ['answered', 'rejected', 'timeout', 'failed', 'not_called'],
  },
} as const satisfies Record<string, SplitDefinition>

export const SENTINEL_COUNTERS = {
  sentinelRestored: {
    name: 'rollcall_sentinel_rules_restored_total',
    unit: 'sets',
    help: 'Sets of rules that this node sent again, since a machine of Sentinel had restarted or had other rules.',
  },
} as const satisfies Record<string, MetricDefinition>
