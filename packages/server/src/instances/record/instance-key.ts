/**
 * The keys of instances and services.
 *
 * @module
 */

/** Identifies one instance in the whole registry. */
export interface InstanceKey {
  readonly env: string
  readonly service: string
  readonly zone: string
  readonly id: string
}

/** Identifies an instance in a request. Without a zone, it means the only zone with a live instance. */
export interface InstanceRef {
  readonly env: string
  readonly service: string
  readonly zone?: string | undefined
  readonly id: string
}

/** Identifies a service in an env. All zones share it. */
export interface ServiceKey {
  readonly env: string
  readonly service: string
}

/** A unique text for maps, since names contain no spaces. */
export function serviceKeyText({ env, service }: ServiceKey): string {
  return `${env} ${service}`
}

/** A unique text for an instance. Nodes of all releases divide work by its hash, so its form is fixed. */
export function instanceKeyText({ env, service, zone, id }: InstanceKey): string {
  return `${env} ${service} ${zone} ${id}`
}

/** Returns `HOST:PORT` of an id like `HOST:PORT/SUFFIX`, and any other id as it is. */
export function addressInId(id: string): string {
  const end = id.indexOf('/')
  return end > 0 && /:\d+$/.test(id.slice(0, end)) ? id.slice(0, end) : id
}
