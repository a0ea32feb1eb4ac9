/**
 * The changes of instances that HTTP and gRPC share, and those of operators.
 *
 * @module
 */

import { hasCode, invalidArgument, type InstanceStatus } from '@rollcall/protocol'
import {
  protocolOf,
  statusOverride,
  type InstanceRef,
  type Operations,
  type ShownInstance,
} from '../../../operations/index.ts'
import type { NacosService } from '../names.ts'
import { factsOf, refOf, type NacosInstance, type Spot } from './instance.ts'
import { UPDATED_KEY, WEIGHT_KEY, wholeWeight, type Metadata } from './metadata.ts'

export interface Writer {
  readonly operations: Operations
  /** See `directAddress`. It decides what the nodes may check. */
  readonly from: string | undefined
}

/** An absent field stays as it is. */
export interface Update {
  readonly weight: number | undefined
  readonly enabled: boolean | undefined
  readonly metadata: Metadata
}

/** Nacos checks a persistent instance this way unless an operator chooses another. */
const TCP_CHECK = { target: 'tcp', intervalMs: 5_000 }

/** The nodes check it if they may call it. Otherwise it keeps the health that it was given. */
export async function registerPersistent(
  { operations: { persistent }, from }: Writer,
  service: NacosService,
  instance: NacosInstance,
): Promise<void> {
  const { ttlMs: _ttlMs, ...facts } = factsOf(service, instance)
  const checks = facts.status === 'up' && facts.addresses.length > 0 ? [TCP_CHECK] : []
  await persistent.register({
    ref: refOf(service, instance),
    body: { ...facts, persistent: true, checks },
    protocol: 'nacos',
    from,
    areChecksOptional: true,
  })
}

/** Sets the health of a persistent instance, and ends its check. Throws `invalid_argument` for any other. */
export async function setHealth(
  { operations: { persistent }, from }: Writer,
  instance: ShownInstance,
  isHealthy: boolean,
): Promise<void> {
  const ref = keyOf(instance)
  const body = persistent.bodyOf(ref)
  if (!body || protocolOf(instance.record.content) !== 'nacos') {
    throw invalidArgument(
      'Only a persistent instance of Nacos takes its health from this call. Update any other with enabled=false.',
    )
  }
  if (body.status === 'out_of_service') {
    throw invalidArgument('The instance was registered as disabled. Register it again.')
  }
  const status = isHealthy ? 'up' : 'down'
  await persistent.register({
    ref,
    body: { ...body, checks: [], status },
    from,
  })
}

/** As in Nacos, it is no error if there is no such instance. */
export async function deregister(
  operations: Operations,
  service: NacosService,
  spot: Spot,
): Promise<void> {
  const ref = refOf(service, spot)
  try {
    endUpdate(operations, ref)
    await operations.instances.cancelAnywhere(ref)
  } catch (error) {
    if (!hasCode(error, 'instance_not_found')) throw error
  }
}

/** An update is the patch of an operator, so it reaches every node, whichever has the client. */
export async function update(
  { instances }: Operations,
  instance: ShownInstance,
  { weight, enabled, metadata }: Update,
): Promise<void> {
  const pairs: Record<string, string | null> = { ...metadata }
  const whole = weight === undefined ? undefined : wholeWeight(weight)
  if (whole !== undefined) pairs[WEIGHT_KEY] = whole === weight ? null : String(weight)
  const override = overrideFor(instance, enabled)
  if (override !== undefined) pairs[UPDATED_KEY] = override && String(enabled)
  await instances.setAnywhere(keyOf(instance), {
    metadata: pairs,
    ...(whole !== undefined && { weight: whole }),
    ...(override !== undefined && { statusOverride: override }),
  })
}

/**
 * Lifts the override of an update before a deregistration. A deployment disables an instance and then
 * restarts it, and expects the new process at the same address to get traffic. Any other override holds.
 */
export function endUpdate({ instances }: Operations, ref: InstanceRef): void {
  const found = instances.names.instance(ref, ({ service }) => service === ref.service)
  if (found && !found.homeZone && isOverriddenByUpdate(found))
    instances.set(keyOf(found), { statusOverride: null })
}

/** The mark of an update stays in the metadata when an operator sets another override. */
function isOverriddenByUpdate({ record: { content, override } }: ShownInstance): boolean {
  const enabled = content.metadata[UPDATED_KEY]
  if (enabled === undefined || !override) return false
  const isLater = override.over.at > content.contentVersion.at
  return !isLater && override.value === (enabled === 'true' ? 'up' : 'out_of_service')
}

/** Returns undefined if the instance is already as wanted, and null to lift its override. */
function overrideFor(
  { record }: ShownInstance,
  enabled: boolean | undefined,
): InstanceStatus | null | undefined {
  const isEnabledByClient = record.content.status !== 'out_of_service'
  const override = statusOverride(record)
  const isEnabled = override ? override !== 'out_of_service' : isEnabledByClient
  if (enabled === undefined || enabled === isEnabled) return undefined
  if (enabled === isEnabledByClient) return null
  return enabled ? 'up' : 'out_of_service'
}

function keyOf({ service, zone, id }: ShownInstance): InstanceRef {
  return { env: service.env, service: service.name, zone, id }
}
