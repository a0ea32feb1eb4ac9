/**
 * The instance changes that HTTP and gRPC share, and the changes that operators make.
 *
 * @module
 */

import { invalidArgument, unlessCode, type InstanceStatus } from '@rollcall/protocol'
import {
  echoesDrain,
  instanceKeyOf,
  ownOverride,
  type Operations,
  type ShownInstance,
} from '../../../operations/index.ts'
import type { NacosService } from '../names.ts'
import { refAt } from './find.ts'
import { nacosFactsOf, type NacosInstance, type Spot } from './instance.ts'
import type { Metadata } from './metadata.ts'
import { hasLeft, previousClusterAfter } from './moves.ts'

export interface Writer {
  readonly operations: Operations
  /** The sender's address (see `directAddress`). It decides which addresses the nodes may check. */
  readonly from: string | undefined
}

export interface Deregistration extends Spot {
  /**
   * False if the call omits the cluster. The call then applies to the instance at the address in
   * any cluster.
   */
  readonly namesCluster: boolean
}

/** An update of an instance. An undefined field stays unchanged. */
export interface Update {
  readonly weight: number | undefined
  readonly enabled: boolean | undefined
  /** Replaces the metadata of the previous update. */
  readonly metadata: Metadata | undefined
  /** Takes the place of `metadata` if the request has none. */
  readonly defaultMetadata: Metadata | undefined
}

const NO_HEALTH = {
  unknown:
    'This call sets the health only of persistent Nacos instances. Update other instances with enabled=false.',
  drained: 'The instance was registered as disabled. Register it again.',
}

export async function registerPersistent(
  { operations, from }: Writer,
  service: NacosService,
  instance: NacosInstance,
): Promise<void> {
  const ref = refAt(operations, { service, spot: instance }, true)
  const previousCluster = previousClusterAfter(operations, ref, instance.cluster)
  const { ttlMs: _ttlMs, ...facts } = nacosFactsOf(service, instance, previousCluster)
  await operations.persistent.register({
    ref,
    body: { ...facts, persistent: true },
    protocol: 'nacos',
    from,
    checksPort: true,
  })
}

/**
 * Sets the health of an instance. Throws `invalid_argument` unless it is a persistent Nacos
 * instance.
 */
export async function setHealth(
  { operations, from }: Writer,
  instance: ShownInstance,
  isHealthy: boolean,
): Promise<void> {
  const outcome = await operations.persistent.setHealth({
    ref: instanceKeyOf(instance),
    status: isHealthy ? 'up' : 'down',
    registeredWith: 'nacos',
    from,
  })
  if (typeof outcome === 'string') throw invalidArgument(NO_HEALTH[outcome])
}

/** Deregisters an instance. As in Nacos, it is not an error if the instance does not exist. */
export async function deregister(
  operations: Operations,
  service: NacosService,
  spot: Deregistration,
): Promise<void> {
  const ref = refAt(operations, { service, spot })
  // A mirror addresses a copy by its id, whatever cluster it names.
  if (spot.namesCluster && !spot.copyId && hasLeft(operations, ref, spot.cluster)) return
  await unlessCode('instance_not_found', () =>
    operations.instances.cancelAnywhere(ref, undefined, { protocol: 'nacos' }),
  )
}

/**
 * Applies an update as an operator's patch, so that it reaches every node, no matter which node the
 * client uses.
 */
export async function update(
  { instances }: Operations,
  instance: ShownInstance,
  wanted: Update,
): Promise<void> {
  const { weight, enabled, metadata, defaultMetadata } = wanted
  const isEcho =
    enabled === false && echoesDrain(instance.record, { protocol: 'nacos', weight, metadata })
  const override = isEcho ? undefined : overrideFor(instance, enabled)
  await instances.setAnywhere(instanceKeyOf(instance), {
    protocol: 'nacos',
    overlay: metadata ?? defaultMetadata,
    ...(weight !== undefined && { weight }),
    ...(override !== undefined && { statusOverride: override }),
  })
}

/**
 * Returns the status override that enables or disables an instance: undefined if no change is
 * needed, and null to remove the override.
 */
function overrideFor(
  { record }: ShownInstance,
  enabled: boolean | undefined,
): InstanceStatus | null | undefined {
  const isEnabledByClient = record.content.status !== 'out_of_service'
  const override = ownOverride(record)
  const isEnabled = override ? override !== 'out_of_service' : isEnabledByClient
  // Clients also send `enabled: true` when they only change the weight. That must not end a drain
  // that this node has not received yet.
  if (enabled === undefined || (enabled && isEnabled)) return undefined
  if (enabled === isEnabled) return override ?? null
  if (enabled === isEnabledByClient) return null
  return enabled ? 'up' : 'out_of_service'
}
