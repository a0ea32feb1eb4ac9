/**
 * The names and limits of Nacos that the node and the mirror both need.
 *
 * @module
 */

/** The default namespace. */
export const NACOS_PUBLIC = 'public'
export const NACOS_DEFAULT_GROUP = 'DEFAULT_GROUP'
/** Stands between a group and the name of a service. */
export const NACOS_SEPARATOR = '@@'
export const NACOS_WEIGHT_MAX = 10_000

/** The metadata keys that set the heartbeat timing of an instance. */
export const NACOS_BEAT_KEYS = {
  interval: 'preserved.heart.beat.interval',
  timeout: 'preserved.heart.beat.timeout',
  delete: 'preserved.ip.delete.timeout',
} as const

/** A service name as Nacos clients write it. */
export interface GroupAndName {
  readonly group: string
  readonly name: string
}

/** Whether this is the default namespace, for which clients may also send an empty string. */
export function isNacosPublic(namespace: string): boolean {
  return namespace === '' || namespace === NACOS_PUBLIC
}

export function withNacosGroup({ group, name }: GroupAndName): string {
  return group + NACOS_SEPARATOR + name
}

/** Returns the name of a service as the other protocols spell it: without the default group. */
export function nacosServiceName(service: GroupAndName): string {
  const isPlain = service.group === NACOS_DEFAULT_GROUP && !service.name.includes(NACOS_SEPARATOR)
  return isPlain ? service.name : withNacosGroup(service)
}
