/**
 * A client that answers the reads of an undo from fixed data, since this package cannot import the
 * server. It has no methods that write.
 *
 * @module
 */

import {
  RegistryError,
  type HistoryReach,
  type Resource,
  type ResourceChange,
  type ResourceEdit,
} from '@rollcall/protocol'
import type { UndoClient } from '../reads.ts'

export interface Script {
  /** The edits of each change by its id, newest change first. */
  readonly changes?: Readonly<Record<string, readonly ResourceEdit[]>>
  /** Further fields of each change. */
  readonly fields?: Partial<ResourceChange>
  readonly reach?: HistoryReach
  readonly rows?: readonly Resource[]
  /** The namespaces that do not exist. */
  readonly missing?: readonly string[]
  /** Returns the error code of an operation, which is given as JSON, in its batch. */
  readonly refuse?: (operation: string, batch: string) => string | undefined
}

type Query = Partial<Record<'type' | 'id' | 'ns' | 'key' | 'value' | 'cursor', string>>

/** Returns an edit of the machine `web`, which has the id 1 and is in `a`. */
export function edit(
  action: ResourceEdit['action'],
  more: Partial<ResourceEdit> = {},
): ResourceEdit {
  return { action, type: 'machine', id: '1', key: 'web', ns: 'a', before: {}, after: {}, ...more }
}

/** Returns a row of that machine. */
export function row(
  properties: Resource['properties'] = {},
  more: Partial<Resource> = {},
): Resource {
  const all = { hostname: 'web', ...properties }
  return { type: 'machine', id: '1', ns: 'a', revision: 7, properties: all, ...more }
}

/** Each page has two items. `calls` lists the reads of resources and of the history. */
export function scriptedClient(script: Script) {
  const { changes = {}, fields, reach, rows = [], missing = [], refuse } = script
  const calls: string[] = []
  const answer = <T>(call: string, value: T): Promise<T> => {
    calls.push(call)
    return Promise.resolve(value)
  }
  const rowsWith = ({ type, id, ns }: Query) =>
    rows.filter(
      (one) => one.type === type && one.id === (id ?? one.id) && one.ns === (ns ?? one.ns),
    )
  const resources = {
    change(id: string, query: Query) {
      const all = changes[id]
      if (!all) return Promise.reject(new RegistryError('resource_not_found', 'No such change.'))
      const { items: edits, next } = pageOf(all, query)
      return answer(`change ${id}`, { change: { id, hasGap: false, edits, ...fields }, next })
    },
    history(query: Query) {
      const { items, next } = pageOf(Object.entries(changes), query)
      return answer('history', {
        changes: items.map(([id, counts]) => ({ id, counts, ...fields })),
        next,
        reach,
      })
    },
    rows: (query: Query) => answer(`rows ${query.id}`, rowsWith(query)),
    async *every(query: Query) {
      yield* await answer('every', rowsWith(query))
    },
    list: (query: Query) =>
      missing.includes(query.ns ?? '')
        ? Promise.reject(new RegistryError('namespace_not_found', 'No such namespace.'))
        : answer(`list ${query.ns}`, { resources: rowsWith(query) }),
    check(_: string, operations: readonly object[]) {
      const problems = operations.flatMap((operation, index) => {
        const code = refuse?.(JSON.stringify(operation), JSON.stringify(operations))
        return code === undefined ? [] : [{ index, code, detail: 'Refused.' }]
      })
      return answer('check', problems)
    },
  }
  const client = {
    resources,
    search({ key = '', value, ...query }: Query) {
      const hits = rowsWith(query).filter(({ properties }) => properties[key] === value)
      return answer(`search ${value}`, { hits })
    },
    namespaces: { get: (path: string) => Promise.resolve(missing.includes(path) ? undefined : {}) },
    types: {
      get: (type: string) =>
        Promise.resolve({ primaryKey: type === 'machine' ? 'hostname' : null }),
    },
    whoami: () => Promise.resolve({ rules: [] }),
  }
  return { client: client as unknown as UndoClient, calls }
}

function pageOf<T>(all: readonly T[], { cursor = '0' }: Query) {
  const end = Number(cursor) + 2
  return { items: all.slice(Number(cursor), end), next: end < all.length ? String(end) : null }
}
