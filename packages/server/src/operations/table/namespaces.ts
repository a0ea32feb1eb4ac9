/**
 * The operations on namespaces, their resources and the types of resources.
 *
 * @module
 */

import { KIND_WORDS, present } from '@rollcall/protocol'
import type {
  Catalog,
  NamespacePatch,
  Namespaces,
  ResourceHistory,
  ResourceOperation,
  Resources,
  ResourceTarget,
  ResourceWritten,
  Transfer,
} from '../../catalog/index.ts'
import type { AuditSubject } from '../../security/index.ts'
import { costOfCount, SEARCH } from '../costs.ts'
import {
  allBelow,
  area,
  oneName,
  OPEN_METHOD,
  OPEN_PROPERTY,
  someBelow,
  someName,
  type FirstArg,
  type RowNeed,
  type Rows,
  type Scope,
} from '../rows.ts'
import { withHostRights, machines } from './machines.ts'
import { changesView, isShown, readablePart, treeView, viewOf } from './namespace-views.ts'

const { reads, removes, writes } = area('namespaces')
const operator = area('operator')

const inNs = ({ ns }: { readonly ns?: string | undefined } = {}): RowNeed => ns ?? someName()
const treeOf = ({ planes }: Scope): Namespaces => planes.catalog.namespaces
const resourcesOf = ({ planes }: Scope): Resources => planes.catalog.resources

const namespaces = {
  rootName: OPEN_PROPERTY,
  onRestart: OPEN_METHOD,
  version: reads(someName),
  create: writes((parent, { name }) => childOf(parent, name), {
    forLimitedRights: (scope, ...[parent, namespace, options]) =>
      treeOf(scope).create(parent, namespace, withBranchRights(scope, options)),
    audit: ([parent, { name }], written) => [
      ...branchLine(written),
      { name: childOf(parent, name) },
    ],
  }),
  change: writes(needsOfChange, {
    forLimitedRights: (scope, ...[path, patch, options]) =>
      treeOf(scope).change(path, patch, withBranchRights(scope, options)),
    audit: ([name, { kind }], written) => [
      ...branchLine(written),
      { name, to: written?.namespace.path, ...(kind && { action: KIND_WORDS[kind] }) },
    ],
  }),
  delete: removes(allBelow, { signedArgIndex: 1 }),
  get: reads(someBelow, (scope, path) => readablePart(scope, treeOf(scope).get(path))),
  find: reads(someName, (scope, path) => viewOf(scope, treeOf(scope).find(path))),
  byId: reads(someName, (scope, id) => viewOf(scope, treeOf(scope).byId(id))),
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
} satisfies Rows<Namespaces>

const resources = {
  add: writes(inNs, {
    forLimitedRights: (scope, ...[place, resource, options]) =>
      resourcesOf(scope).add(place, resource, withHostRights(scope, options)),
    audit: resourceLines,
    signedArgIndex: 2,
  }),
  replace: writes(inNs, {
    forLimitedRights: (scope, ...[place, list, options]) =>
      resourcesOf(scope).replace(place, list, withHostRights(scope, options)),
    audit: ([{ ns, type }]) => [{ name: ns, type }],
    cost: (_, _place, list) => costOfCount(list.length),
    signedArgIndex: 2,
  }),
  merge: writes(inNs, {
    forLimitedRights: (scope, ...[target, patch, options]) =>
      resourcesOf(scope).merge(amongReadable(scope, target), patch, withHostRights(scope, options)),
    audit: resourceLines,
    signedArgIndex: 2,
  }),
  delete: removes(inNs, {
    forLimitedRights: (scope, target, options) =>
      resourcesOf(scope).delete(amongReadable(scope, target), options),
    audit: resourceLines,
    signedArgIndex: 1,
  }),
  batch: writes((_type, operations) => [...operations.map(nsOf), someName()], {
    forLimitedRights: (scope, ...[type, operations, options]) =>
      resourcesOf(scope).batch(type, operations, withHostRights(scope, options)),
    audit: ([type, operations], written) =>
      operations.map((one, at) => ({ type, ...operationLine(one), ...namesAt(written, at) })),
    cost: (_, _type, operations) =>
      costOfCount(operations.filter((one) => !('delete' in one)).length),
    signedArgIndex: 2,
  }),
  // An operation that the caller may not make gets the refusal as its problem, and is not checked.
  check: reads(someName, (scope, type, operations) =>
    resourcesOf(scope).check(type, operations, {
      ...withHostRights(scope, {}),
      admit: (operation) => {
        scope.demand({ name: nsOf(operation), may: 'write' })
      },
    }),
  ),
  copy: writes(({ from, to }) => [{ name: from, may: 'read' }, to], {
    forLimitedRights: (scope, transfer, options) =>
      resourcesOf(scope).copy(transfer, withHostRights(scope, options)),
    audit: transferLines,
    cost: (_, { ids }) => costOfCount(ids.length),
    signedArgIndex: 1,
  }),
  move: writes(({ from, to }) => [from, to], {
    forLimitedRights: (scope, transfer, options) =>
      resourcesOf(scope).move(transfer, withHostRights(scope, options)),
    audit: transferLines,
    cost: (_, { ids }) => costOfCount(ids.length),
    signedArgIndex: 1,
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
} satisfies Rows<Resources>

const resourceHistory = {
  list: reads(({ ns }) => someBelow(ns ?? ''), {
    forLimitedRights: (scope, query) =>
      scope.planes.catalog.resourceHistory.list({ ...query, among: readablePaths(scope) }),
    cost: () => SEARCH,
  }),
  get: reads(someName, (scope, id, query) =>
    scope.planes.catalog.resourceHistory.get(id, { ...query, among: readablePaths(scope) }),
  ),
  purge: operator.writes(oneName),
} satisfies Rows<ResourceHistory>

/** Returns undefined for a caller that may read all namespaces. */
function readablePaths({ may }: Scope): ((path: string) => boolean) | undefined {
  return may(allBelow('')) ? undefined : may
}

export const tree = {
  namespaces,
  resources,
  resourceHistory,
  machines,
  search: reads(({ ns }) => someBelow(ns), {
    forLimitedRights: async ({ planes, may }, query, ending) => {
      const page = await planes.catalog.search({ ...query, among: may }, ending)
      // The real count of scanned resources would reveal whether hidden resources have the value.
      return { ...page, scanned: page.hits.length }
    },
    cost: () => SEARCH,
  }),
  subtrees: {
    restore: writes((_upload, { ns }) => allBelow(ns), {
      signedArgIndex: 1,
      audit: ([, { ns, isDryRun }]) => (isDryRun === true ? [] : [{ name: ns }]),
      forLimitedRights: (scope, upload, options) =>
        scope.planes.catalog.subtrees.restore(upload, {
          ...options,
          guard: {
            ...withHostRights(scope, {}),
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
    put: operator.writes(oneName),
    delete: operator.writes(oneName),
    get: reads(someName),
    list: reads(someName),
  },
} satisfies Rows<Catalog>

/**
 * Returns the rights for a change of a namespace. A rename or a move needs them for the whole
 * subtree, at the old and at the new path.
 */
function needsOfChange(path: string, { name, parent, kind }: NamespacePatch): readonly RowNeed[] {
  // A change of the kind needs the right for the subtree, because its refusal says how many
  // children there are.
  if (name === undefined && parent === undefined) return [kind ? allBelow(path) : path]
  const slash = path.lastIndexOf('/')
  const target = childOf(parent ?? path.slice(0, Math.max(slash, 0)), name ?? path.slice(slash + 1))
  return [allBelow(path), allBelow(target)]
}

type TreeOptions = Parameters<Namespaces['create']>[2]

/**
 * Lets a write turn a parent into a branch only if the caller may write that parent. The right to
 * create a child is not enough.
 */
function withBranchRights(scope: Scope, options: TreeOptions): TreeOptions {
  const mayBranch = (path: string): boolean => scope.may(path) && !!options?.mayBranch?.(path)
  return { ...withHostRights(scope, options), mayBranch }
}

function branchLine(
  written: { readonly branched?: string | undefined } | undefined,
): AuditSubject[] {
  const name = written?.branched
  return name === undefined ? [] : [{ name, action: KIND_WORDS.inner }]
}

function childOf(parent: string, name: string): string {
  return parent === '' ? name : `${parent}/${name}`
}

/**
 * A write by id applies to the resources that the caller can read, and must be allowed for each of
 * them.
 */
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

interface RowPlace {
  readonly ns?: string | undefined
  readonly id?: string
}

/**
 * Takes the audit lines from the result, because a write by id may affect several namespaces, which
 * only the result names.
 */
function resourceLines(
  [place]: FirstArg<RowPlace & { readonly type: string }>,
  written: ResourceWritten | undefined,
): AuditSubject[] {
  const rows = written?.resources.length ? written.resources : [place]
  return rows.map(({ ns, id }, at) => ({ name: ns, type: place.type, id, ...namesAt(written, at) }))
}

function transferLines(
  [{ type, from, to, ids }]: FirstArg<Transfer>,
  written: ResourceWritten | undefined,
): AuditSubject[] {
  return ids.map((id, at) => ({ name: from, type, ...namesAt(written, at), id, to }))
}

/** Returns the id and the primary key of a written resource. The log has no other values. */
function namesAt(written: ResourceWritten | undefined, index: number): AuditSubject {
  const { id, properties } = written?.resources[index] ?? {}
  const key = written?.primaryKey === undefined ? undefined : properties?.[written.primaryKey]
  return present({ id, key })
}

function operationLine(operation: ResourceOperation): AuditSubject {
  if ('add' in operation) return { name: operation.add.ns, id: operation.add.id, action: 'add' }
  const { ns, id } = 'update' in operation ? operation.update : operation.delete
  return { name: ns, id, action: 'update' in operation ? 'update' : 'delete' }
}
