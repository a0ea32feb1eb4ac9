/**
 * Reads a service and an instance from the parameters of a request.
 *
 * @module
 */

import type { Operations } from '../../../operations/index.ts'
import { serviceIn, type NacosService } from '../names.ts'
import type { Parameters } from '../parameters.ts'
import { instanceIn, spotIn, type NacosInstance, type Spot } from './instance.ts'

export function sentService({ instances }: Operations, sent: Parameters): NacosService {
  return serviceIn(instances.place.env, {
    namespace: sent.get('namespaceId'),
    groupName: sent.get('groupName'),
    serviceName: sent.get('serviceName'),
  })
}

export function sentSpot(sent: Parameters): Spot {
  const spot = spotIn({
    ip: sent.get('ip'),
    port: sent.get('port'),
    clusterName: sentCluster(sent),
  })
  return withCopyId(spot, sent)
}

export function sentInstance(sent: Parameters): NacosInstance {
  const instance = instanceIn({
    ip: sent.get('ip'),
    port: sent.get('port'),
    clusterName: sentCluster(sent),
    weight: sent.get('weight'),
    healthy: sent.get('healthy'),
    enabled: sentEnabled(sent),
    ephemeral: sent.get('ephemeral'),
    metadata: sent.get('metadata'),
  })
  return withCopyId(instance, sent)
}

export function sentCluster(sent: Parameters): string | undefined {
  return sent.get('clusterName') || sent.get('cluster')
}

export function sentEnabled(sent: Parameters): boolean | undefined {
  return sent.flag('enabled') ?? sent.flag('enable')
}

function withCopyId<T extends Spot>(spot: T, sent: Parameters): T {
  const copyId = sent.get('copyId')
  return copyId ? { ...spot, copyId } : spot
}
