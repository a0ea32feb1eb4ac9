/**
 * Finds the services and instances that a list is made from, with the rights of its callers.
 *
 * @module
 */

import { crc32 } from 'node:zlib'
import { CONSUL_NODE_SERVICE, RESERVED_PREFIX } from '@rollcall/protocol'
import {
  hasAlias,
  inCapitals,
  toReadSome,
  type Operations,
  type ServiceKey,
  type ShownInstance,
} from '../../operations/index.ts'
import type { Need } from '../../security/index.ts'
import { LIST_KINDS, type Selection } from './list-forms.ts'
import type { LiveRecord, Sources } from './list-members.ts'
import { isLocal, type List } from './list.ts'
import { nodeNameOf } from './listed.ts'

export interface Wanted {
  /** Equal for all requests that share a list. */
  readonly id: string
  readonly operations: Operations
  readonly selection: Selection
  /** The stored name, for a list of one service. */
  readonly service: string | undefined
}

/** The node of an instance whose address depends on the caller. */
const ANY_NODE = -1

export class ListSources {
  /** Hashes of the names of nodes. Each list of one node looks at all instances once. */
  readonly #nodes = new WeakMap<LiveRecord, number>()

  /** Returns the services that may have changed. A new list makes a call that needs its right. */
  servicesToRead(list: List, { operations, service }: Wanted): Iterable<string> {
    const { instances } = operations
    const { env } = instances.place
    const isNew = list.revision < 0
    const namesOf = (keys: Iterable<ServiceKey>): string[] =>
      [...keys].filter((key) => key.env === env).map((key) => key.service)
    if (service !== undefined) {
      // Services of other protocols are stored in lower case.
      if (isNew && instances.readable(env)?.(service.toLowerCase()) === false) {
        instances.revisionOf({ env, service })
      }
      const { names } = instances
      const found = [...names.inAnyCase({ env, service }), ...names.withAlias({ env, service })]
      return new Set([...list.services, ...namesOf(found)])
    }
    const changed = isNew ? undefined : instances.changedSince(list.revision)
    if (changed) return new Set(namesOf(changed))
    operations.demand('instances.serviceKeys', [toList(operations)])
    return new Set([...list.services, ...namesOf(instances.serviceKeys())])
  }

  of({ operations: { instances }, selection, service: asked }: Wanted): Sources {
    const { env } = instances.place
    const isOfNode = LIST_KINDS[selection.path].names === 'node'
    const node = isOfNode ? hashOf(selection.name.toLowerCase()) : undefined
    return {
      revisionOf: (service) =>
        service.startsWith(RESERVED_PREFIX) && service !== CONSUL_NODE_SERVICE
          ? undefined
          : instances.revisionOf({ env, service }),
      read: (service) => {
        const all = instances.snapshot({ env, service }).instances
        const isWhole = asked === undefined || inCapitals(asked) === inCapitals(service)
        return isWhole ? all : [...all].filter((one) => hasAlias(one, asked))
      },
      mayFit: (instance, record) => {
        const own = node === undefined ? ANY_NODE : this.#nodeOf(instance, record)
        return own === ANY_NODE || own === node
      },
    }
  }

  #nodeOf(instance: ShownInstance, record: LiveRecord): number {
    let node = this.#nodes.get(record)
    if (node === undefined) {
      node = isLocal(record) ? ANY_NODE : hashOf(nodeNameOf(instance, record))
      this.#nodes.set(record, node)
    }
    return node
  }
}

/** Fits into a small integer, which takes no memory of its own. */
function hashOf(name: string): number {
  return crc32(name) >>> 2
}

/** The right that a list of all services needs. */
export function toList({ instances }: Operations): Need {
  return { ...toReadSome('services'), env: instances.place.env }
}
