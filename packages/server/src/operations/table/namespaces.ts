/**
 * The operations on namespaces, their resources and the types of resources.
 *
 * @module
 */

import { KIND_WORDS } from '@rollcall/protocol'
import type {
  Catalog,
  NamespacePatch,
  Namespaces,
  ResourceOperation,
  Resources,
  ResourceTarget,
  Transfer,
} from '../../catalog/index.ts'
import type { AuditSubject } from '../../security/index.ts'
import { ofCount, SEARCH } from '../costs.ts'
import {
  area,
  below,
  FACT,
  itself,
  OPEN,
  some,
  someBelow,
  type First,
  type Rules,
  type Scope,
  type Touched,
} from '../rules.ts'
import { claiming, machines } from './machines.ts'
import { changesView, isShown, readablePart, treeView, viewOf } from './namespace-views.ts'

const { reads, removes, writes } = area('namespaces')
const operator = area('operator')

const inNs = ({ ns }: { readonly ns?: string | undefined } = {}): Touched => ns ?? some()
const treeOf = ({ planes }: Scope): Namespaces => planes.catalog.namespaces
const rowsIn = ({ planes }: Scope): Resources => planes.catalog.resources

const namespaces = {
  rootName: FACT,
  onRestart: OPEN,
  version: reads(some),
  create: writes((parent, { name }) => childOf(parent, name), {
    limited: (scope, ...[parent, namespace, options]) =>
      treeOf(scope).create(parent, namespace, branching(scope, options)),
    audit: ([parent, { name }], written) => [...branched(written), { name: childOf(parent, name) }],
  }),
  change: writes(changed, {
    limited: (scope, ...[path, patch, options]) =>
      treeOf(scope).change(path, patch, branching(scope, options)),
    audit: ([name, { kind }], written) => [
      ...branched(written),
      { name, to: written?.namespace.path, ...(kind && { action: KIND_WORDS[kind] }) },
    ],
  }),
  delete: removes(below),
  get: reads(someBelow, (scope, path) => readablePart(scope, treeOf(scope).get(path))),
  find: reads(some, (scope, path) => viewOf(scope, treeOf(scope).find(path))),
  byId: reads(some, (scope, id) => viewOf(scope, treeOf(scope).byId(id))),
  below: reads(someBelow, (scope, path) =>
    [...treeOf(scope).below(path)].flatMap((one) => viewOf(scope, one) ?? []),
  ),
  tree: reads(someBelow, (scope, path, depth) =>
    treeView(
      scope,
      treeOf(scope).tree(path, depth, (one) => isShown(scope, one)),
    ),
  ),
  subscribe: reads(someBelow, (scope, path, listener) =>
    treeOf(scope).subscribe(path, (changes) => {
      const seen = changesView(scope, changes)
      if (seen) listener(seen)
    }),
  ),
  changesSince: reads(someBelow, (scope, path, revision) =>
    treeOf(scope)
      .changesSince(path, revision)
      ?.flatMap((changes) => changesView(scope, changes) ?? []),
  ),
} satisfies Rules<Namespaces>

const resources = {
  add: writes(inNs, {
    limited: (scope, ...[place, resource, options]) =>
      rowsIn(scope).add(place, resource, claiming(scope, options)),
    audit: rowsOf,
  }),
  replace: writes(inNs, {
    limited: (scope, ...[place, list, options]) =>
      rowsIn(scope).replace(place, list, claiming(scope, options)),
    audit: ([{ ns, type }]) => [{ name: ns, type }],
    costs: (_, _place, list) => ofCount(list.length),
  }),
  merge: writes(inNs, {
    limited: (scope, ...[target, patch, options]) =>
      rowsIn(scope).merge(amongReadable(scope, target), patch, claiming(scope, options)),
    audit: rowsOf,
  }),
  delete: removes(inNs, {
    limited: (scope, target, options) =>
      rowsIn(scope).delete(amongReadable(scope, target), options),
    audit: rowsOf,
  }),
  batch: writes((_type, operations) => [...operations.map(nsOf), some()], {
    limited: (scope, ...[type, operations, options]) =>
      rowsIn(scope).batch(type, operations, claiming(scope, options)),
    audit: ([type, operations]) => operations.map((one) => ({ type, ...subjectOf(one) })),
    costs: (_, _type, operations) => ofCount(operations.filter((one) => !('delete' in one)).length),
  }),
  // A missing right is the problem of one operation, which then reveals nothing else.
  check: reads(some, (scope, type, operations) =>
    rowsIn(scope).check(type, operations, {
      ...claiming(scope, {}),
      admit: (operation) => {
        scope.demand({ name: nsOf(operation), may: 'write' })
      },
    }),
  ),
  copy: writes(({ from, to }) => [{ name: from, may: 'read' }, to], {
    limited: (scope, transfer, options) => rowsIn(scope).copy(transfer, claiming(scope, options)),
    audit: transferred,
    costs: (_, { ids }) => ofCount(ids.length),
  }),
  move: writes(({ from, to }) => [from, to], {
    limited: (scope, transfer, options) => rowsIn(scope).move(transfer, claiming(scope, options)),
    audit: transferred,
    costs: (_, { ids }) => ofCount(ids.length),
  }),
  list: reads(
    ({ ns }) => someBelow(ns),
    ({ planes, may }, query) => planes.catalog.resources.list({ ...query, among: may }),
  ),
  byId: reads(
    (_type, _id, place) => inNs(place),
    ({ planes, may }, ...args) =>
      planes.catalog.resources.byId(...args).filter(({ ns }) => may(ns)),
  ),
} satisfies Rules<Resources>

export const tree = {
  namespaces,
  resources,
  machines,
  search: reads(({ ns }) => someBelow(ns), {
    limited: async ({ planes, may }, query, ending) => {
      const page = await planes.catalog.search({ ...query, among: may }, ending)
      // The real number would tell whether hidden resources have a value.
      return { ...page, scanned: page.hits.length }
    },
    costs: () => SEARCH,
  }),
  subtrees: {
    restore: writes((_upload, { ns }) => below(ns), {
      audit: ([, { ns, isDryRun }]) => (isDryRun === true ? [] : [{ name: ns }]),
      limited: (scope, upload, options) =>
        scope.planes.catalog.subtrees.restore(upload, {
          ...options,
          guard: {
            ...claiming(scope, {}),
            createParent: scope.demand,
            describeType: (name) => {
              scope.demand({ area: 'operator', name })
            },
            readable: (name) => scope.may({ name, may: 'read' }),
          },
        }),
    }),
  },
  types: {
    put: operator.writes(itself),
    delete: operator.writes(itself),
    get: reads(some),
    list: reads(some),
  },
} satisfies Rules<Catalog>

/** A rename or a move takes the whole subtree to other paths. */
function changed(path: string, { name, parent, kind }: NamespacePatch): readonly Touched[] {
  // The refusal of another kind counts the children.
  if (name === undefined && parent === undefined) return [kind ? below(path) : path]
  const slash = path.lastIndexOf('/')
  const target = childOf(parent ?? path.slice(0, Math.max(slash, 0)), name ?? path.slice(slash + 1))
  return [below(path), below(target)]
}

type TreeOptions = Parameters<Namespaces['create']>[2]

/** The right to create a child is no right to change its parent. */
function branching(scope: Scope, options: TreeOptions): TreeOptions {
  const mayBranch = (path: string): boolean => scope.may(path) && !!options?.mayBranch?.(path)
  return { ...claiming(scope, options), mayBranch }
}

function branched(written: { readonly branched?: string | undefined } | undefined): AuditSubject[] {
  const name = written?.branched
  return name === undefined ? [] : [{ name, action: KIND_WORDS.inner }]
}

function childOf(parent: string, name: string): string {
  return parent === '' ? name : `${parent}/${name}`
}

/** A write by id concerns the rows that the caller can read, and must be allowed for each of them. */
function amongReadable({ may, demand }: Scope, target: ResourceTarget): ResourceTarget {
  const among = (ns: string): boolean => {
    if (!may({ name: ns, may: 'read' })) return false
    demand(ns)
    return true
  }
  return { ...target, among }
}

function nsOf(operation: ResourceOperation): string {
  if ('add' in operation) return operation.add.ns
  return 'update' in operation ? operation.update.ns : operation.delete.ns
}

interface Place {
  readonly ns?: string | undefined
  readonly id?: string
}

/** A write by id may concern several namespaces, which only its result names. */
function rowsOf(
  [place]: First<Place & { readonly type: string }>,
  written: { readonly resources: readonly Place[] } | undefined,
): AuditSubject[] {
  const rows = written?.resources.length ? written.resources : [place]
  return rows.map(({ ns, id }) => ({ name: ns, type: place.type, id }))
}

function transferred([{ type, from, to, ids }]: First<Transfer>): AuditSubject[] {
  return ids.map((id) => ({ name: from, type, id, to }))
}

function subjectOf(operation: ResourceOperation): AuditSubject {
  if ('add' in operation) return { name: operation.add.ns, id: operation.add.id, action: 'add' }
  const { ns, id } = 'update' in operation ? operation.update : operation.delete
  return { name: ns, id, action: 'update' in operation ? 'update' : 'delete' }
}
