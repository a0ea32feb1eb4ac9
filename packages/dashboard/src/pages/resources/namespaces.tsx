/**
 * One namespace: the tree, the resources and the templates below it, and a search in them.
 *
 * @module
 */

import type { SearchQuery } from '@rollcall/client/browser'
import { KIND_WORDS, type NamespaceTree, type Resource, type SearchMode } from '@rollcall/protocol'
import { Fragment, useLayoutEffect, useMemo, type ReactNode } from 'react'
import { readTree, type Subtree } from '../../live/catalog.ts'
import { useVersion } from '../../live/roll.ts'
import { api } from '../../live/connection.ts'
import { SCAN_MAX, useList, useRead } from '../../live/use-read.ts'
import type { Texts } from '../../model/filter.ts'
import { filterRows, parseFilter, pastedList } from '../../model/inventory/row-filter.ts'
import { countsOf, everyBelow, leavesOf, MACHINE, templatesOf } from '../../model/tree.ts'
import { AuditLink } from '../../parts/audit-link.tsx'
import { Choice, Facts, Filter, More, Page } from '../../parts/page.tsx'
import { refine, to, toResource, type Params } from '../../parts/route.ts'
import { count, number, quoted } from '../../parts/text.tsx'
import { SideTree } from './compact-tree.tsx'
import { FilterMeaning } from './filter-meaning.tsx'
import { History } from './history.tsx'
import { NamespaceActions } from './namespace-actions.tsx'
import { Tree, useBranches } from './namespace-tree.tsx'
import { AddResource } from './resource-form.tsx'
import { readMatches } from './resource-rows.ts'
import { ResourceTable } from './resource-table.tsx'
import { Resources, textsOfResource } from './resources.tsx'
import { readAll, Transfer, type ExportPart } from '../transfer/transfer.tsx'

const MODES: readonly SearchMode[] = ['contains', 'exact', 'prefix', 'regex']

/** What the page lists. Without a type, the filter searches namespaces and all types. */
interface View {
  readonly ns: string
  readonly type: string | undefined
  readonly template: boolean
  readonly isHistory: boolean
  readonly q: string
  readonly mode: SearchMode
}

export function NamespacesPage({ ns = '', q = '', ...params }: Params): ReactNode {
  const { value: tree, error } = useRead(
    async () => (await readTree(ns)) ?? null,
    [useVersion('namespaces')],
  )
  const template = params.template !== undefined
  const types = tree ? countsOf(tree).map(([name]) => name) : []
  const isHistory = params.tab === 'history'
  const type = params.type ?? (tree?.kind === 'leaf' && !q && !isHistory ? types[0] : undefined)
  // Put a leaf's first type into the URL, so that its table stays while the user filters or empties it.
  useLayoutEffect(() => {
    if (type && !params.type) refine({ type })
  }, [type, params.type])
  const mode = MODES.find((one) => one === params.mode) ?? 'contains'
  const view = { ns, type, template, isHistory, q, mode }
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
            <More />
            <Transfer
              ns={ns}
              types={type && q ? [type] : [...new Set([type ?? [], types].flat())]}
              part={q && !isHistory ? filteredPart(view, tree) : undefined}
            />
            <NamespaceActions tree={tree} />
            <AuditLink area="namespaces" name={ns} />
          </>
        )
      }
    >
      <div className="beside-tree">
        {(type || template || tree?.kind === 'leaf') && <SideTree type={type} current={ns} />}
        {tree && <Content {...view} tree={tree} />}
        {tree === null && <History ns={ns} />}
      </div>
    </Page>
  )
}

/** The export reads the resources again, since the page may list only the first matches. */
function filteredPart(view: View, tree: NamespaceTree): ExportPart {
  const { ns, q, mode } = view
  return {
    text: `the resources of one type that match the filter ${quoted(q)}`,
    async read(type) {
      if (view.type || mode !== 'contains') return await readMatches({ ...view, type })
      // The properties of all types decide what the filter means.
      const all = await readAll(everyResource(leavesOf(tree), { ns }))
      const ofType = all.filter((row) => row.type === type)
      return filterRows(ofType, parseFilter(q, all, textsOfMatch), textsOfMatch)
    },
  }
}

function Content(props: View & { readonly tree: Subtree }): ReactNode {
  const { tree, ns, type, template, isHistory, q, mode } = props
  const hasMachines = type === MACHINE && !template && !isHistory && mode === 'contains'
  return (
    <div className="content">
      <Facts
        of={{
          Comment: tree.comment || undefined,
          'Hostname pattern': tree.match && (
            <>
              <code>{tree.match}</code>
              <small className="wide">New machines whose hostname matches are placed here.</small>
            </>
          ),
        }}
      />
      <div className="actions resource-filter">
        <Filter
          label={isHistory ? 'A whole hostname, name or id' : 'Filter or search'}
          rewrite={hasMachines ? pastedList : undefined}
        />
        {!isHistory && <Choice label="Kind of search" param="mode" value={mode} options={MODES} />}
      </div>
      <Tabs {...props} />
      {isHistory ? <History ns={ns} {...(q.trim() && { name: q.trim() })} /> : <List {...props} />}
    </div>
  )
}

function List({ tree, ns, type, template, q, mode }: View & { readonly tree: Subtree }): ReactNode {
  const branches = useBranches(tree, '')
  const isLeaf = tree.kind === 'leaf'
  if (type && !template) return <ResourceTable {...{ type, ns, q, mode, isLeaf }} />
  if (q && mode === 'contains') return <Matches tree={tree} typed={q} />
  if (q) return <Hits ns={ns} value={q} mode={mode} />
  if (template) return <Templates tree={tree} />
  return !isLeaf && <Tree branches={branches} />
}

function textsOfMatch(row: Resource): Texts {
  return [row.id, ...textsOfResource(row)]
}

/**
 * Shows what the filter finds among all types. Beyond the resources that the page reads, the node
 * searches values and ids.
 */
function Matches({
  tree,
  typed,
}: {
  readonly tree: NamespaceTree
  readonly typed: string
}): ReactNode {
  const { path: ns, kind } = tree
  const read = useList(() => everyResource(leavesOf(tree), { ns }), [tree], SCAN_MAX)
  const hits = useList(() => api().everyHit({ ns, value: typed, mode: 'contains' }), [typed, tree])
  const { filter, value } = useMemo(() => {
    const both = [...(hits.value ?? []), ...(read.value ?? [])]
    const known = [...new Map(both.map((row) => [toResource(row), row])).values()]
    const parsed = parseFilter(typed, known, textsOfMatch)
    return { filter: parsed, value: read.value && filterRows(known, parsed, textsOfMatch) }
  }, [read.value, hits.value, typed])
  const beyondScan = read.more && 'values and ids'
  const resources = { value, error: read.error, more: read.more && hits.more, beyondScan }
  const { value: all = [] } = useList(
    () => everyResource(kind === 'inner' ? [tree] : [], { ns, template: true }),
    [tree],
  )
  const templates = filterRows(all, parseFilter(typed, all, textsOfResource), textsOfResource)
  const namespaces = useBranches(tree, typed)
  const hasOthers = namespaces.length + templates.length > 0
  return (
    <>
      {value && <FilterMeaning filter={filter} isCut={read.more !== undefined} />}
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

function Templates({ tree }: { readonly tree: Subtree }): ReactNode {
  const rows = useList(() => everyResource([tree], { ns: tree.path, template: true }), [tree])
  return (
    <>
      <p className="soft">Each new namespace below gets a copy of the templates.</p>
      <Resources rows={rows} template />
    </>
  )
}

/** The tab of a type keeps the filter, so that a search leads to a table of its matches. */
function Tabs(props: View & { readonly tree: Subtree }): ReactNode {
  const { tree, ns, type, template, isHistory, q, mode } = props
  const { kind } = tree
  const filter = { q, mode: mode === 'contains' ? '' : mode }
  const tab = (text: string, sum: number | undefined, params: Params): ReactNode => (
    <a
      key={to('namespaces', params)}
      href={to('namespaces', { ns, ...params })}
      aria-current={
        params.type === type && template === 'template' in params && isHistory === 'tab' in params
      }
    >
      {text} {sum !== undefined && <b>{number(sum)}</b>}
    </a>
  )
  const ifWhole = (sum: number): number | undefined => (tree.isWhole ? sum : undefined)
  return (
    <div className="tabs">
      {kind === 'inner' && tab('Namespaces', ifWhole(everyBelow(tree).length - 1), {})}
      {countsOf(tree).map(([name, sum]) => tab(name, ifWhole(sum), { type: name, ...filter }))}
      {kind === 'inner' && tab('Templates', templatesOf(tree), { template: '1' })}
      {tab('History', undefined, { tab: 'history' })}
    </div>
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
