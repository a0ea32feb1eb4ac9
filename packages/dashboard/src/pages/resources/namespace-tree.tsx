/**
 * The namespaces below one, as a table whose rows open and close.
 *
 * @module
 */

import type { NamespaceTree } from '@rollcall/protocol'
import { useMemo, type KeyboardEvent, type ReactNode } from 'react'
import { Store } from '../../live/store.ts'
import { branchesOf, countsOf, parentOf, templatesOf, type Branch } from '../../model/tree.ts'
import { to } from '../../parts/route.ts'
import { Table, type Column } from '../../parts/table.tsx'
import { number } from '../../parts/text.tsx'

type Opened = ReadonlyMap<string, boolean>
type Toggle = (id: string, isOpen: boolean) => void

const NONE: Opened = new Map()
/**
 * The rows that the user has opened or closed. Both stores survive navigation to another page. They
 * are separate, so that a row closed while browsing does not hide the hits of a filter.
 */
const browsed = new Store(NONE)
const filtered = new Store({ typed: '', opened: NONE })

export function useBranches(tree: NamespaceTree, typed: string): readonly Branch[] {
  const plain = browsed.use()
  const last = filtered.use()
  const ofFilter = last.typed === typed ? last.opened : NONE
  const opened = typed === '' ? plain : ofFilter
  return useMemo(() => branchesOf(tree, { typed, opened }), [tree, typed, opened])
}

export function Tree({
  branches,
  typed = '',
}: {
  readonly branches: readonly Branch[]
  readonly typed?: string
}): ReactNode {
  const toggle: Toggle = (id, isOpen) => {
    const earlier = filtered.value.typed === typed ? filtered.value.opened : NONE
    if (typed === '') browsed.set(new Map(browsed.value).set(id, isOpen))
    else filtered.set({ typed, opened: new Map(earlier).set(id, isOpen) })
  }
  const columns: readonly Column<Branch>[] = [
    { title: 'Namespace', cell: (branch) => <Name branch={branch} toggle={toggle} /> },
    {
      title: 'Hostname pattern',
      width: '24%',
      look: 'wide',
      cell: ({ namespace }) => <code>{namespace.match}</code>,
    },
    { title: 'Content', width: '40%', cell: ({ namespace }) => <Counts of={namespace} /> },
  ]
  return (
    <Table
      label="Namespaces"
      rows={{ value: branches }}
      columns={columns}
      keyOf={({ namespace }) => namespace.id}
      empty="It contains no namespace."
      isOrderFixed
    />
  )
}

function Name({ branch, toggle }: { readonly branch: Branch; readonly toggle: Toggle }): ReactNode {
  const { level, isOpen } = branch
  const { id, path, name, kind, comment, match } = branch.namespace
  const onKeyDown = (event: KeyboardEvent): void => {
    const { key, altKey, metaKey } = event
    if (altKey || metaKey || (key !== 'ArrowRight' && key !== 'ArrowLeft')) return
    event.preventDefault()
    if (isOpen === (key === 'ArrowLeft')) toggle(id, !isOpen)
    else if (key === 'ArrowLeft') focusOn(parentOf(path))
  }
  return (
    <div className="branch" style={indentOf(level)}>
      {isOpen !== undefined && (
        <button
          tabIndex={-1}
          aria-label={`${isOpen ? 'Collapse' : 'Expand'} ${path}`}
          aria-expanded={isOpen}
          onClick={() => toggle(id, !isOpen)}
        />
      )}
      <div>
        <a
          href={to('namespaces', { ns: path })}
          title={path}
          aria-expanded={isOpen}
          onKeyDown={onKeyDown}
        >
          {name}
          {kind === 'inner' && '/'}
        </a>{' '}
        <bdi className="soft">{comment}</bdi>
        {match && <code className="narrow">{match}</code>}
      </div>
    </div>
  )
}

function focusOn(path: string): void {
  document.querySelector<HTMLElement>(`.branch a[title="${CSS.escape(path)}"]`)?.focus()
}

function Counts({ of }: { readonly of: NamespaceTree }): ReactNode {
  const ns = of.path
  const templates = templatesOf(of)
  return (
    <div className="counts">
      {countsOf(of).map(([type, sum]) => (
        <a key={type} href={to('namespaces', { ns, type })}>
          {type} <b>{number(sum)}</b>
        </a>
      ))}
      {templates > 0 && (
        <a href={to('namespaces', { ns, template: '1' })}>
          templates <b>{number(templates)}</b>
        </a>
      )}
    </div>
  )
}

export function indentOf(level: number): { readonly paddingLeft: string } {
  return { paddingLeft: `calc(${level} * var(--level))` }
}
