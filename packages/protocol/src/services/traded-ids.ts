/**
 * Detects instances whose id depends on the order in which their programs start.
 *
 * @module
 */

import type { Instance } from './instance.ts'

type Named = Pick<Instance, 'id' | 'hostname' | 'tags'>

/**
 * Returns a warning if a drain may pass to another program. `rollcall register` gives the id
 * `HOSTNAME` to the first copy on a machine, and `HOSTNAME:PORT` to the others.
 */
export function tradedIdWarning(drained: Named, instances: readonly Named[]): string | undefined {
  const { hostname } = drained
  const hasDefaultId = (one: Named): boolean =>
    one.hostname === hostname &&
    !one.tags.includes('agent') &&
    (one.id === hostname || one.id.startsWith(`${hostname}:`))
  const copies = instances.filter(hasDefaultId)
  const isTraded = copies.length > 1 && copies.some(({ id }) => id === hostname)
  if (!isTraded || !hasDefaultId(drained)) return undefined
  return `${copies.length} copies on ${hostname} have default ids, and the first to start gets the id ${hostname}. After a restart in another order, this program may have another id and get traffic. Give each copy its own id.`
}
