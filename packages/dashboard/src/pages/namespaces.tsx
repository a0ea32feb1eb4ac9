/**
 * One namespace: its children and templates, or its resources, and a search below it.
 *
 * @module
 */

import type { NamespaceTree, SearchMode } from '@rollcall/protocol'
import { Fragment, type ReactNode } from 'react'
import { useVersion } from '../live/roll.ts'
import { api } from '../live/session.ts'
import { useList, useRead } from '../live/use-read.ts'
import { Choice, Facts, Filter, Page } from '../parts/page.tsx'
import { to, type Params } from '../parts/route.ts'
import { Table, type Column } from '../parts/table.tsx'
import { count } from '../parts/text.tsx'
import { contentOf, NamespaceActions } from './namespace-actions.tsx'
import { AddResource, Resources } from './resources.tsx'

const MODES: readonly SearchMode[] = ['contains', 'exact', 'prefix', 'regex']

const COLUMNS: readonly Column<NamespaceTree>[] = [
  {
    title: 'Namespace',
    cell: ({ path, name, kind }) => (
      <a href={to('namespaces', { ns: path })}>
        {name}
        {kind === 'inner' && '/'}
      </a>
    ),
  },
  { title: 'Content', cell: contentOf },
  { title: 'Comment', look: 'wide', cell: ({ comment }) => <bdi>{comment}</bdi> },
]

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
          {q ? (
            <Hits ns={ns} value={q} mode={mode as SearchMode} />
          ) : (
            <Content tree={tree} chosen={type} />
          )}
        </>
      )}
    </Page>
  )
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
      {template && (
        <Table
          label="Namespaces"
          rows={{ value: tree.children }}
          columns={COLUMNS}
          keyOf={({ id }) => id}
          empty="It contains no namespace."
        />
      )}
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
