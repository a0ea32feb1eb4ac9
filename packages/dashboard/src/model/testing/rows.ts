/**
 * Services, instances and machines for tests.
 *
 * @module
 */

import type { Instance, Resource, RollGroup, RollState, ServiceRoll } from '@rollcall/protocol'

export function group(state: RollState, count: number, more: Partial<RollGroup> = {}): RollGroup {
  return { zone: 'east', state, count, ids: [], ...more }
}

export function service(
  name: string,
  groups: readonly RollGroup[],
  more: Partial<ServiceRoll> = {},
): ServiceRoll {
  return {
    env: 'prod',
    service: name,
    revision: 1,
    changedAt: 1,
    protected: null,
    versions: [],
    groups,
    gone: [],
    ...more,
  }
}

export function instance(id: string, more: Partial<Instance> = {}): Instance {
  return {
    service: 'web',
    env: 'prod',
    zone: 'east',
    id,
    hostname: '',
    addresses: [],
    version: '',
    weight: 1,
    tags: [],
    metadata: {},
    status: 'up',
    ttlMs: 1,
    registeredAt: 1,
    upSince: 1,
    home: 'n1',
    contentVersion: 1,
    revision: 1,
    ...more,
  }
}

export function machine(hostname: string, ns: string, more: Resource['properties'] = {}): Resource {
  return {
    type: 'machine',
    id: `${ns}:${hostname}`,
    ns,
    revision: 1,
    properties: { hostname, status: 'online', ...more },
  }
}
