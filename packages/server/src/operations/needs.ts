/**
 * Rights that a front demands before its first call. So a request is refused before it has any
 * effect, and regardless of what the node contains.
 *
 * @module
 */

import type { Area } from '@rollcall/protocol'
import type { ServiceKey } from '../instances/index.ts'
import type { Need } from '../security/index.ts'

export function toWrite({ service, env }: ServiceKey): Need {
  return { area: 'services', may: 'write', name: service, env }
}

export function toWriteSome(area: Area): Need {
  return { area, may: 'write', name: '', below: 'some' }
}

/** The right to read at least one name with this prefix. */
export function toReadSome(area: Area, prefix: string = ''): Need {
  return { area, may: 'read', name: prefix, below: 'some' }
}

export function toOperate(may: Need['may']): Need {
  return { area: 'operator', may, name: '', below: 'all' }
}
