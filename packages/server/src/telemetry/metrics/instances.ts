/**
 * The metrics of the instance plane.
 *
 * @module
 */

import { counter, gauge, splitCounter } from './kinds.ts'

export const INSTANCE_METRICS = {
  instances: gauge({
    name: 'rollcall_instances',
    help: 'Instances that this node shows to readers.',
  }),
  records: gauge({
    name: 'rollcall_records',
    help: 'Records on this node: visible, hidden and tombstones.',
  }),
  tombstones: gauge({
    name: 'rollcall_tombstones',
    unit: 'records',
    help: 'Records of cancelled and evicted instances.',
  }),
  services: gauge({
    name: 'rollcall_services',
    help: 'Services with at least one visible instance, counted for each env.',
  }),
  heldInstances: gauge({
    name: 'rollcall_held_instances',
    help: 'Instances that protection keeps although their deadline has passed.',
  }),
  protectedServices: gauge({
    name: 'rollcall_protected_services',
    help: 'Services under protection, counted for each env.',
  }),
  revision: gauge({
    name: 'rollcall_revision',
    unit: 'changes',
    help: 'Revision of the last visible change. Starts at zero when the process starts.',
  }),
  warmStartBytes: gauge({
    name: 'rollcall_warm_start_bytes',
    help: 'Size of the last warm-start file that was written.',
  }),
  registrations: splitCounter({
    name: 'rollcall_registrations_total',
    unit: 'requests',
    help: 'Registrations. renewed: the content was unchanged; superseded: rejected, because a newer process owns the instance.',
    label: 'outcome',
    values: ['created', 'changed', 'renewed', 'superseded'],
  }),
  renewals: splitCounter({
    name: 'rollcall_renewals_total',
    help: 'Renewals; each one in a bulk request counts. missing: the client has to register again.',
    label: 'outcome',
    values: ['renewed', 'missing', 'superseded'],
  }),
  cancels: counter({
    name: 'rollcall_cancels_total',
    unit: 'instances',
    help: 'Instances that a request to this node cancelled.',
  }),
  evictions: counter({
    name: 'rollcall_evictions_total',
    unit: 'instances',
    help: 'Instances that this node evicted because their deadline had passed.',
  }),
  hidden: counter({
    name: 'rollcall_hidden_total',
    unit: 'instances',
    help: 'Instances that this node hid because it lost their home node.',
  }),
  claims: counter({
    name: 'rollcall_claims_total',
    unit: 'instances',
    help: 'Instances that this node took over as their home.',
  }),
  changes: counter({
    name: 'rollcall_changes_total',
    help: 'Visible changes that were sent to watchers and long polls.',
  }),
  stallSeconds: counter({
    name: 'rollcall_stall_seconds_total',
    help: 'Time for which this process was blocked or suspended. The deadlines of instances were extended by this time.',
  }),
  selfFences: counter({
    name: 'rollcall_self_fences_total',
    unit: 'stalls',
    help: 'Stalls of the process that were so long that this node began a new incarnation, as it does after a restart.',
  }),
  warmStartWrites: splitCounter({
    name: 'rollcall_warm_start_writes_total',
    help: 'Writes of the warm-start file.',
    label: 'outcome',
    values: ['written', 'failed'],
  }),
}
