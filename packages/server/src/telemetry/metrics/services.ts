/**
 * The metrics of `/metrics/services`. They have no handles, since the page is generated for each
 * caller.
 *
 * @module
 */

import { TRAFFIC_STATES } from '@rollcall/protocol'
import type { MetricDefinition } from './kinds.ts'

export const SERVICE_METRICS = {
  instances: {
    name: 'rollcall_service_instances',
    type: 'gauge',
    labels: ['service', 'env', 'state'],
    values: TRAFFIC_STATES,
    help: 'Listed instances. Those in the state up get traffic. The other states have a series only while they have instances.',
  },
  idle: {
    name: 'rollcall_service_idle_seconds',
    type: 'gauge',
    labels: ['service', 'env'],
    help: 'Time since a consumer asked this node for the service; 0 while one watches it. Absent after a day without a consumer.',
  },
} as const satisfies Record<string, MetricDefinition>
