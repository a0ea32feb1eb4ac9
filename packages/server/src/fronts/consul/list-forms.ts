/**
 * What each list of the catalog and of the health API contains. Pure.
 *
 * @module
 */

import { CHECK_STATUSES, invalidArgument } from '@rollcall/protocol'
import type { NodeFields } from '../../operations/index.ts'
import type { ConsulCheck } from './entry.ts'
import { compileFilter, type Filter, type Shape } from './filter.ts'
import { Listed, type Row } from './listed.ts'
import { CATALOG_SHAPE, CHECK_SHAPE, HEALTH_SHAPE, NODE_SHAPE, SERVICE_SHAPE } from './shapes.ts'

/** All that a list depends on, except the instances and the caller. */
export interface Selection {
  readonly path: ListPath
  /** The rest of the path: a service, a node or a state. */
  readonly name: string
  readonly tags: readonly string[]
  readonly isPassing: boolean
  /** As `key:value`. */
  readonly nodeMeta: readonly string[]
  readonly filter: string
  readonly near: string
  /** The node of a list of one node, if it exists without a registration: a server, or the caller's. */
  readonly agent?: NodeFields | undefined
}

interface Kind {
  /** What the rest of the path names. */
  readonly names?: 'service' | 'node' | 'state'
  readonly shape: Shape
  /** Whether it also has nodes without a service. */
  readonly hasNodes?: true
  /** Returns the rows for the instances of one service. */
  rowsOf(instances: readonly Listed[], filter: Filter, name: string): Row[]
  /** Default: an array. */
  join?(items: readonly string[]): string
}

export type ListPath = keyof typeof KINDS

const KINDS = {
  '/health/service': {
    names: 'service',
    shape: HEALTH_SHAPE,
    rowsOf: (all, filter) =>
      all.filter(({ entry }) => filter.matches(entry)).map((one) => one.health),
  },
  '/health/checks': {
    names: 'service',
    shape: CHECK_SHAPE,
    rowsOf: (all, filter) =>
      checksOf(all, (check) => check.ServiceID !== '' && filter.matches(check)),
  },
  '/health/node': {
    names: 'node',
    hasNodes: true,
    shape: CHECK_SHAPE,
    rowsOf: (all, filter) => checksOf(all, (check) => filter.matches(check)),
  },
  '/health/state': {
    names: 'state',
    hasNodes: true,
    shape: CHECK_SHAPE,
    rowsOf: (all, filter, state) =>
      checksOf(
        all,
        (check) => (state === 'any' || check.Status === state) && filter.matches(check),
      ),
  },
  '/catalog/service': {
    names: 'service',
    shape: CATALOG_SHAPE,
    rowsOf: (all, filter) => inCatalog(all, filter).map((one) => one.catalog),
  },
  '/catalog/services': {
    shape: CATALOG_SHAPE,
    rowsOf: (all, filter) => summaryOf(inCatalog(all, filter)),
    join: (items) => `{${items.join(',')}}`,
  },
  '/catalog/nodes': {
    hasNodes: true,
    shape: NODE_SHAPE,
    rowsOf: (all, filter) =>
      all.filter(({ entry }) => filter.matches(entry.Node)).map((one) => one.node),
  },
  '/catalog/node': {
    names: 'node',
    hasNodes: true,
    shape: SERVICE_SHAPE,
    rowsOf: (all, filter) => ofNode(all, filter, (id) => `${JSON.stringify(id)}:`),
    join: ([node, ...services]) =>
      node ? `{"Node":${node},"Services":{${services.join(',')}}}` : 'null',
  },
  '/catalog/node-services': {
    names: 'node',
    hasNodes: true,
    shape: SERVICE_SHAPE,
    // A node without any service has `null`, unless there is a filter. A second row starts the list.
    rowsOf: (all, filter) => [
      ...ofNode(all, filter, () => ''),
      ...(all.some(({ isNode }) => !isNode || !filter.isEmpty) ? [{ key: '\0', json: '[' }] : []),
    ],
    join: ([node = 'null', start, ...services]) =>
      `{"Node":${node},"Services":${start ? `[${services.join(',')}]` : 'null'}}`,
  },
} as const satisfies Record<string, Kind>

export const LIST_KINDS: Readonly<Record<ListPath, Kind>> = KINDS

export class ListForm {
  readonly #selection: Selection
  readonly #kind: Kind
  readonly #filter: Filter
  readonly #zone: string

  /** `zone` is that of this node. Throws `invalid_argument` and `limit_exceeded`. */
  constructor(selection: Selection, zone: string) {
    const { path, name, filter } = selection
    this.#selection = selection
    this.#kind = KINDS[path]
    this.#filter = compileFilter(filter, this.#kind.shape)
    this.#zone = zone
    if (this.#kind.names === 'state' && !['any', ...CHECK_STATUSES].includes(name)) {
      throw invalidArgument(`The state must be any, ${CHECK_STATUSES.join(', ')}.`)
    }
  }

  /** The order for `near` depends on the zone of the node, and the rows of services have more than their text. */
  get isHashedAsSent(): boolean {
    return this.#selection.near === '' && this.#selection.path !== '/catalog/services'
  }

  /** Begins a round of calls of `rowsOf`, which share the limit of the filter. */
  begin(): void {
    this.#filter.reset()
  }

  rowsOf(instances: readonly Listed[]): Row[] {
    const { name, tags, isPassing, nodeMeta } = this.#selection
    const node = this.#kind.names === 'node' ? name.toLowerCase() : undefined
    const wanted = tags.map((tag) => tag.toLowerCase())
    const selected = instances.filter(
      ({ isNode, entry: { Node, Service, Checks } }) =>
        (!isNode || this.#kind.hasNodes === true) &&
        (node === undefined || Node.Node.toLowerCase() === node) &&
        (!isPassing || Checks.every(({ Status }) => Status === 'passing')) &&
        wanted.every((tag) => Service.Tags.some((own) => own.toLowerCase() === tag)) &&
        nodeMeta.every((pair) => hasPair(Node.Meta ?? {}, pair)),
    )
    return this.#kind.rowsOf(selected, this.#filter, name)
  }

  rowsOfAgent(): Row[] {
    const { agent } = this.#selection
    return agent ? this.rowsOf([Listed.ofAgent(agent, this.#zone)]) : []
  }

  /** Takes ordered rows. */
  encode(rows: readonly Row[]): string {
    const items = this.#nearFirst(rows).map(({ json }) => json)
    return this.#kind.join?.(items) ?? `[${items.join(',')}]`
  }

  #nearFirst(rows: readonly Row[]): readonly Row[] {
    const near = this.#selection.near.toLowerCase()
    if (near === '' || this.#kind.join) return rows
    const isOn = ({ of }: Row): boolean => of?.entry.Node.Node.toLowerCase() === near
    const zone = rows.find(isOn)?.of?.zone ?? this.#zone
    const distanceOf = (row: Row): number => (isOn(row) ? 0 : 1 + Number(row.of?.zone !== zone))
    return rows.toSorted((a, b) => distanceOf(a) - distanceOf(b))
  }
}

function hasPair(meta: Readonly<Record<string, string>>, pair: string): boolean {
  const [key = '', ...value] = pair.split(':')
  return meta[key] === value.join(':')
}

function checksOf(all: readonly Listed[], fits: (check: ConsulCheck) => boolean): Row[] {
  return all.flatMap(({ checks }) => checks.filter(({ check }) => fits(check)))
}

function inCatalog(all: readonly Listed[], filter: Filter): readonly Listed[] {
  return filter.isEmpty ? all : all.filter(({ flat }) => filter.matches(flat))
}

/** Clients take a new index of this list as the sign that any registration has changed. */
function summaryOf(all: readonly Listed[]): Row[] {
  const key = all[0]?.entry.Service.Service
  if (key === undefined) return []
  const tags = new Set<string>()
  let sum = 0
  for (const { entry, fingerprint } of all) {
    for (const tag of entry.Service.Tags) tags.add(tag)
    sum += fingerprint
  }
  const json = `${JSON.stringify(key)}:${JSON.stringify([...tags].sort())}`
  return [{ key, json, unsent: String(sum) }]
}

/** The node comes first, also if the filter leaves none of its services. */
function ofNode(all: readonly Listed[], filter: Filter, before: (id: string) => string): Row[] {
  return all.flatMap((of) => {
    const { Service } = of.entry
    const key = ` ${Service.ID}`
    const json = (): string => before(Service.ID) + JSON.stringify(of.service)
    return [
      { ...of.node, key: '' },
      ...(!of.isNode && filter.matches(Service) ? [{ key, json: json(), of }] : []),
    ]
  })
}
