/**
 * One namespace: its children and templates, or its resources, and a search below it.
 *
 * @module
 */

import type { NamespaceTree, Resource, SearchMode } from '@rollcall/protocol'
import { Fragment, type ReactNode } from 'react'
import { useVersion } from '../live/roll.ts'
import { api } from '../live/session.ts'
import { useFiltered, useList, useRead } from '../live/use-read.ts'
import { matcher } from '../model/filter.ts'
import { Choice, Facts, Filter, Page } from '../parts/page.tsx'
import { to, type Params } from '../parts/route.ts'
import { Table, type Column } from '../parts/table.tsx'
import { count } from '../parts/text.tsx'
import { contentOf, NamespaceActions, readSubtree } from './namespace-actions.tsx'
import { AddResource, Resources, textsOfResource, toResource } from './resources.tsx'

const MODES: readonly SearchMode[] = ['contains', 'exact', 'prefix', 'regex']

export function NamespacesPage({ ns = '', type, q, mode = 'contains' }: Params): ReactNode {
  const { value: tree, error } = useRead(
    async () => (await api().namespaces.get(ns)) ?? null,
    [useVersion('namespaces')],
  )
  const parts = ns.split('/')
  const above = parts.map((_, at) => (
    <Fragment key={at}>
      {at > 0 && ' / '}
      <a href={to('namespaces', { ns: parts.slice(0, at).join('/') })}>
        {parts[at - 1] ?? 'Namespaces'}
      </a>
    </Fragment>
  ))
  const children = tree?.kind === 'inner' ? `${count(tree.children.length, 'namespace')} and ` : ''
  return (
    <Page
      title={parts.at(-1) || 'Namespaces'}
      above={ns && above}
      lead={
        tree === null
          ? 'This namespace does not exist.'
          : tree && `${ns ? 'It' : 'The root'} contains ${children}${contentOf(tree)}.`
      }
      error={error}
      actions={
        tree && (
          <>
            <AddResource ns={ns} template={tree.kind === 'inner'} />
            <NamespaceActions tree={tree} />
          </>
        )
      }
    >
      {tree && (
        <>
          <Facts
            of={{
              Comment: tree.comment || undefined,
              'Takes hostnames': tree.match && <code>{tree.match}</code>,
            }}
          />
          <div className="actions">
            <Filter label="Search resources" />
            <Choice label="Kind of search" param="mode" value={mode} options={MODES} />
          </div>
          {!q && <Content tree={tree} chosen={type} />}
          {q && mode === 'contains' && <Matches tree={tree} typed={q} />}
          {q && mode !== 'contains' && <Hits ns={ns} value={q} mode={mode as SearchMode} />}
        </>
      )}
    </Page>
  )
}

/** The search of the node knows values and ids. The other words of the page are found here. */
function Matches({
  tree,
  typed,
}: {
  readonly tree: NamespaceTree
  readonly typed: string
}): ReactNode {
  const { path: ns, kind } = tree
  // A very large tree cannot be read at once.
  const { value: subtree = [tree, ...tree.children] } = useRead(() => readSubtree(ns), [tree])
  const leaves = subtree.filter((one) => one.kind === 'leaf')
  const resources = useFiltered<Resource>(
    {
      typed,
      all: () => everyResource(leaves, { ns }),
      indexed: [() => api().everyHit({ ns, value: typed, mode: 'contains' }), 'values and ids'],
      textsOf: textsOfResource,
      keyOf: toResource,
    },
    [tree, subtree.length],
  )
  const { value: all = [] } = useList(
    () => everyResource(kind === 'inner' ? [tree] : [], { ns, template: true }),
    [tree],
  )
  const templates = all.filter(matcher(typed, textsOfResource))
  const namespaces = subtree
    .slice(1)
    .filter(matcher(typed, ({ path, comment }) => [`${path.slice(ns.length)}/`, comment]))
  const hasOthers = namespaces.length + templates.length > 0
  return (
    <>
      {namespaces.length > 0 && <Namespaces rows={namespaces} below={ns} />}
      {!(hasOthers && resources.value?.length === 0) && <Resources rows={resources} />}
      {templates.length > 0 && (
        <>
          <h2>Templates</h2>
          <Resources rows={{ value: templates }} template />
        </>
      )}
    </>
  )
}

/** Reads the types that occur in `trees`. */
async function* everyResource(
  trees: readonly NamespaceTree[],
  place: { readonly ns: string; readonly template?: boolean },
): AsyncIterable<Resource> {
  for (const type of new Set(trees.flatMap(({ resources }) => Object.keys(resources))))
    yield* api().resources.every({ type, ...place })
}

function Hits(query: {
  readonly ns: string
  readonly value: string
  readonly mode: SearchMode
}): ReactNode {
  return (
    <Resources
      rows={useList(
        () => api().everyHit(query),
        [query.value, query.mode, useVersion('namespaces')],
      )}
    />
  )
}

function Namespaces({
  rows,
  below,
}: {
  readonly rows: readonly NamespaceTree[]
  readonly below: string
}): ReactNode {
  const columns: readonly Column<NamespaceTree>[] = [
    {
      title: 'Namespace',
      cell: ({ path, kind }) => (
        <a href={to('namespaces', { ns: path })}>
          {below === '' ? path : path.slice(below.length + 1)}
          {kind === 'inner' && '/'}
        </a>
      ),
    },
    { title: 'Content', cell: contentOf },
    { title: 'Comment', look: 'wide', cell: ({ comment }) => <bdi>{comment}</bdi> },
  ]
  return (
    <Table
      label="Namespaces"
      rows={{ value: rows }}
      columns={columns}
      keyOf={({ id }) => id}
      empty="It contains no namespace."
    />
  )
}

function Content({
  tree,
  chosen,
}: {
  readonly tree: NamespaceTree
  readonly chosen: string | undefined
}): ReactNode {
  const types = Object.keys(tree.resources)
  const [type, template] = [chosen ?? types[0], tree.kind === 'inner']
  const rows = useList(
    () => (type ? api().resources.every({ type, ns: tree.path, template }) : []),
    [type, tree],
  )
  return (
    <>
      {template && <Namespaces rows={tree.children} below={tree.path} />}
      {type && (
        <>
          <div className="actions">
            <h2>{template ? 'Templates, which new namespaces copy' : 'Resources'}</h2>
            <Choice label="Type" param="type" value={type} options={types} />
          </div>
          <Resources rows={rows} template={template} />
        </>
      )}
    </>
  )
}
