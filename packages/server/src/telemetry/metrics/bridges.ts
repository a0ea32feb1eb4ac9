/**
 * The metrics of machines, worker groups, persistent instances and Sentinel.
 *
 * @module
 */

import { counter, gauge, labelledGauge, splitCounter } from './kinds.ts'

export const BRIDGE_METRICS = {
  machinesHeldBack: gauge({
    name: 'rollcall_machines_held_back',
    unit: 'machines',
    help: 'Machines that have been absent long enough to be marked dead, but are not marked because too many are absent at once.',
  }),
  groupMembers: labelledGauge({
    name: 'rollcall_group_members',
    label: 'group',
    help: 'Members of the worker group.',
  }),
  groupDesiredMembers: labelledGauge({
    name: 'rollcall_group_desired_members',
    label: 'group',
    help: 'Members that the worker group should have; only for groups with `elastic`.',
  }),
  groupUnassigned: labelledGauge({
    name: 'rollcall_group_unassigned_shards',
    label: 'group',
    help: 'Shards of the worker group on which no member works.',
  }),
  groupFailing: labelledGauge({
    name: 'rollcall_group_failing_shards',
    label: 'group',
    help: 'Shards of the worker group on which the work fails and is retried. `rollcall group get GROUP` shows the errors.',
  }),
  persistentInstances: gauge({
    name: 'rollcall_persistent_instances',
    help: 'Definitions of persistent instances in the catalog.',
  }),
  persistentKept: gauge({
    name: 'rollcall_persistent_instances_kept',
    unit: 'instances',
    help: 'Persistent instances that this node renews and checks.',
  }),
  persistentRefused: gauge({
    name: 'rollcall_persistent_instances_refused',
    unit: 'instances',
    help: 'Persistent instances of this node that have a check at an address that the node is not allowed to call.',
  }),
  checks: splitCounter({
    name: 'rollcall_checks_total',
    help: 'Checks that this node has run. A skipped check has no result, because the node had no free socket, could not resolve a host name, or was cut off and got no answer.',
    label: 'outcome',
    values: ['passed', 'failed', 'skipped'],
  }),
  checkerFaults: splitCounter({
    name: 'rollcall_checker_faults_total',
    unit: 'checks',
    help: 'Checks for which the resolver of this node failed, or its machine lacked a resource such as a file descriptor or a port. Such a fault changes no status.',
    label: 'cause',
    values: ['resolver', 'resources'],
  }),
  sentinelKept: gauge({
    name: 'rollcall_sentinel_machines_kept',
    unit: 'machines',
    help: 'Healthy Sentinel machines to which this node sends stored rules.',
  }),
  sentinelBehind: gauge({
    name: 'rollcall_sentinel_machines_behind',
    unit: 'machines',
    help: 'Healthy Sentinel machines to which this node sends stored rules, and which are not known to have those rules.',
  }),
  sentinelCalls: splitCounter({
    name: 'rollcall_sentinel_calls_total',
    help: "Calls of this node to the command ports of Sentinel's machines. A rejected call got a status other than 200.",
    label: 'outcome',
    values: ['answered', 'rejected', 'timeout', 'failed', 'not_called'],
  }),
  sentinelRestored: counter({
    name: 'rollcall_sentinel_rules_restored_total',
    unit: 'sets',
    help: 'Sets of rules that this node sent again, because a Sentinel machine had restarted or had different rules.',
  }),
}
