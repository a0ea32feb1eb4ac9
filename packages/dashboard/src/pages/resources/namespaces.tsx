/**
 * One namespace: the tree, the resources and the templates below it, and a search in them.
 *
 * @module
 */

import type { SearchQuery } from '@rollcall/client/browser'
import { KIND_WORDS, type NamespaceTree, type Resource, type SearchMode } from '@rollcall/protocol'
import { Fragment, type ReactNode } from 'react'
import { readTree, type Subtree } from '../../live/catalog.ts'
import { useVersion } from '../../live/roll.ts'
import { api } from '../../live/connection.ts'
import { useFiltered, useList, useRead } from '../../live/use-read.ts'
import { matcher } from '../../model/filter.ts'
import { countsOf, everyBelow, leavesOf, templatesOf } from '../../model/tree.ts'
import { AuditLink } from '../../parts/audit-link.tsx'
import { Choice, Facts, Filter, Page } from '../../parts/page.tsx'
import { to, toResource, type Params } from '../../parts/route.ts'
import { count, number } from '../../parts/text.tsx'
import { NamespaceActions } from './namespace-actions.tsx'
import { Tree, useBranches } from './namespace-tree.tsx'
import { AddResource } from './resource-form.tsx'
import { Resources, textsOfResource } from './resources.tsx'
import { Transfer } from '../transfer/transfer.tsx'

const MODES: readonly SearchMode[] = ['contains', 'exact', 'prefix', 'regex']

export function NamespacesPage({ ns = '', q, mode = 'contains', ...params }: Params): ReactNode {
  const { value: tree, error } = useRead(
    async () => (await readTree(ns)) ?? null,
    [useVersion('namespaces')],
  )
  const template = params.template !== undefined
  const type = params.type ?? (tree?.kind === 'leaf' ? countsOf(tree)[0]?.[0] : undefined)
  const parts = ns.split('/')
  const above = parts.map((_, at) => (
    <Fragment key={at}>
      {at > 0 && ' / '}
      <a href={to('namespaces', { ns: parts.slice(0, at).join('/') })}>
        {parts[at - 1] ?? 'Namespaces'}
      </a>
    </Fragment>
  ))
  return (
    <Page
      title={parts.at(-1) || 'Namespaces'}
      above={ns && above}
      lead={tree === null ? 'This namespace does not exist.' : tree && leadOf(tree)}
      error={error}
      actions={
        tree && (
          <>
            <AddResource ns={ns} type={type} template={template} />
            <Transfer
              ns={ns}
              types={[...new Set([type ?? [], countsOf(tree).map(([name]) => name)].flat())]}
            />
            <NamespaceActions tree={tree} />
            <AuditLink area="namespaces" name={ns} />
          </>
        )
      }
    >
      {tree && (
        <>
          <Facts
            of={{
              Comment: tree.comment || undefined,
              'Hostname pattern': tree.match && (
                <>
                  <code>{tree.match}</code>
                  <small>New machines whose hostname matches are placed here.</small>
                </>
              ),
            }}
          />
          <div className="actions">
            <Filter label="Filter or search" />
            <Choice label="Kind of search" param="mode" value={mode} options={MODES} />
          </div>
          {!q && <Content tree={tree} type={type} template={template} />}
          {q && mode === 'contains' && <Matches tree={tree} typed={q} />}
          {q && mode !== 'contains' && <Hits ns={ns} value={q} mode={mode as SearchMode} />}
        </>
      )}
    </Page>
  )
}

/**
 * Shows what the filter finds. The node searches values and ids. This component searches the other
 * texts that the page shows.
 */
function Matches({
  tree,
  typed,
}: {
  readonly tree: NamespaceTree
  readonly typed: string
}): ReactNode {
  const { path: ns, kind } = tree
  const leaves = leavesOf(tree)
  const resources = useFiltered<Resource>(
    {
      typed,
      all: () => everyResource(leaves, { ns }),
      indexed: [() => api().everyHit({ ns, value: typed, mode: 'contains' }), 'values and ids'],
      textsOf: textsOfResource,
      keyOf: toResource,
    },
    [tree],
  )
  const { value: all = [] } = useList(
    () => everyResource(kind === 'inner' ? [tree] : [], { ns, template: true }),
    [tree],
  )
  const templates = all.filter(matcher(typed, textsOfResource))
  const namespaces = useBranches(tree, typed)
  const hasOthers = namespaces.length + templates.length > 0
  return (
    <>
      {namespaces.length > 0 && <Tree branches={namespaces} typed={typed} />}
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

/** Yields the resources of each type that occurs in `trees`. */
async function* everyResource(
  trees: readonly NamespaceTree[],
  place: { readonly ns: string; readonly template?: boolean },
): AsyncIterable<Resource> {
  for (const type of new Set(trees.flatMap(({ resources }) => Object.keys(resources))))
    yield* api().resources.every({ type, ...place })
}

function Hits(query: SearchQuery): ReactNode {
  const versions = [query.value, query.mode, useVersion('namespaces')]
  return <Resources rows={useList(() => api().everyHit(query), versions)} />
}

/** What a namespace shows without a search: its tree, its templates, or the resources of a type. */
function Content({
  tree,
  type,
  template,
}: {
  readonly tree: Subtree
  readonly type: string | undefined
  readonly template: boolean
}): ReactNode {
  const { path: ns, kind } = tree
  const branches = useBranches(tree, '')
  const rows = useList(() => {
    if (template) return everyResource([tree], { ns, template })
    return type ? api().resources.every({ type, ns }) : []
  }, [type, template, tree])
  const tab = (text: string, sum: number | undefined, params: Params): ReactNode => (
    <a
      key={to('namespaces', params)}
      href={to('namespaces', { ns, ...params })}
      aria-current={params.type === type && template === 'template' in params}
    >
      {text} {sum !== undefined && <b>{number(sum)}</b>}
    </a>
  )
  const ifWhole = (sum: number): number | undefined => (tree.isWhole ? sum : undefined)
  return (
    <>
      <div className="tabs">
        {kind === 'inner' && tab('Namespaces', ifWhole(everyBelow(tree).length - 1), {})}
        {countsOf(tree).map(([name, sum]) => tab(name, ifWhole(sum), { type: name }))}
        {kind === 'inner' && tab('Templates', templatesOf(tree), { template: '1' })}
      </div>
      {template && <p className="soft">Each new namespace below gets a copy of the templates.</p>}
      {(template || type) && <Resources rows={rows} template={template} />}
      {!template && !type && kind === 'inner' && <Tree branches={branches} />}
    </>
  )
}

function leadOf(tree: Subtree): string {
  if (!tree.isWhole)
    return 'There are too many namespaces for one tree, so this page shows and filters only one level.'
  const sum = countsOf(tree).reduce((all, [, ofType]) => all + ofType, 0)
  const below =
    tree.kind === 'inner' ? ` in ${count(everyBelow(tree).length - 1, 'namespace')}` : ''
  return `${tree.path ? `This ${KIND_WORDS[tree.kind]} of the tree` : 'The tree'} contains ${count(sum, 'resource')}${below}.`
}
