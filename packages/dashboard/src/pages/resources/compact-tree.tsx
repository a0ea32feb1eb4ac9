/**
 * The whole tree in a small space: beside a list for navigation, and in a dialog to pick a leaf.
 *
 * @module
 */

import type { NamespaceTree } from '@rollcall/protocol'
import { useMemo, useState, type ReactNode } from 'react'
import { readTree, type Subtree } from '../../live/catalog.ts'
import { useMay, writing } from '../../live/identity.ts'
import { useVersion } from '../../live/roll.ts'
import { Store } from '../../live/store.ts'
import { useRead } from '../../live/use-read.ts'
import { isWithin } from '../../model/inventory/rows.ts'
import { branchesOf, countsOf, everyBelow, parentOf, type Branch } from '../../model/tree.ts'
import { TextInput, type ControlledProps } from '../../parts/fields.tsx'
import { Failure } from '../../parts/page.tsx'
import { route, to } from '../../parts/route.ts'
import { number } from '../../parts/text.tsx'
import { indentOf } from './namespace-tree.tsx'

interface TreeProps {
  /** The type of the resources to count. Default: all types. */
  readonly type: string | undefined
  /** The path that the tree opens up to. */
  readonly current: string
  readonly nameOf: (namespace: NamespaceTree) => ReactNode
}

type Opened = ReadonlyMap<string, boolean>

const FIRST_ROWS = 300
/** These survive navigation, so that the tree stays as it is while the list beside it changes. */
const browsed = new Store<Opened>(new Map())
let lastTree: Subtree | undefined

/** The tree beside a list. Its links keep the type, filter, columns and order of the list. */
export function SideTree({ type, current }: Omit<TreeProps, 'nameOf'>): ReactNode {
  const { params } = route.use()
  const [startsOpen] = useState(() => matchMedia('(width >= 70rem)').matches)
  const nameOf = ({ path, name, comment }: NamespaceTree): ReactNode => (
    <a
      href={to('namespaces', { ...params, ns: path, template: '' })}
      title={`${path} ${comment}`.trim()}
      aria-current={path === current}
      ref={path === current ? reveal : undefined}
    >
      {name}
    </a>
  )
  return (
    <details className="side-tree" aria-label="Tree" open={startsOpen}>
      <summary>Tree</summary>
      <CompactTree type={type} current={current} nameOf={nameOf} />
    </details>
  )
}

/** Scrolls the tree to a row. `scrollIntoView` would also scroll the page. */
function reveal(link: HTMLElement | null): void {
  const list = link?.closest('ul')
  if (!link || !list) return
  const below = link.getBoundingClientRect().bottom - list.getBoundingClientRect().bottom
  if (below > 0) list.scrollBy(0, below + list.clientHeight / 2)
}

/** Offers the leaves that the principal may write. */
export function LeafPicker(props: Omit<TreeProps, 'nameOf'> & ControlledProps<string>): ReactNode {
  const { type, current, value, onChange } = props
  const may = useMay()
  const nameOf = ({ path, name, kind }: NamespaceTree): ReactNode =>
    kind === 'leaf' ? (
      <label>
        <input
          type="radio"
          name="leaf"
          aria-label={path}
          checked={path === value}
          disabled={!may(writing('namespaces', path))}
          onChange={() => onChange(path)}
        />
        {name}
      </label>
    ) : (
      <span>{name}</span>
    )
  return (
    <fieldset className="leaf-picker">
      <legend>
        Target leaf <b>{value}</b>
      </legend>
      <CompactTree type={type} current={current} nameOf={nameOf} />
    </fieldset>
  )
}

/** A tree that is too large for one read shows one level, and expanding a branch descends into it. */
function CompactTree(props: TreeProps): ReactNode {
  const [top, setTop] = useState(lastTree?.path ?? '')
  const [typed, setTyped] = useState('')
  const { value: tree = lastTree, error } = useRead(async () => {
    lastTree = (await readTree(top)) ?? (await readTree(''))
    return lastTree
  }, [top, useVersion('namespaces')])
  return (
    <div className="compact-tree">
      <TextInput
        aria-label="Find in the tree"
        placeholder="Find in the tree"
        value={typed}
        onChange={setTyped}
        // Enter must not submit the dialog around the tree.
        onKeyDown={(event) => event.key === 'Enter' && event.preventDefault()}
      />
      <Failure error={error} />
      {tree?.path && (
        <button type="button" className="inline" onClick={() => setTop(parentOf(tree.path))}>
          Up one level
        </button>
      )}
      {tree && <Rows key={typed} {...props} tree={tree} typed={typed} onDescend={setTop} />}
    </div>
  )
}

interface RowsProps extends TreeProps {
  readonly tree: Subtree
  readonly typed: string
  readonly onDescend: (path: string) => void
}

function Rows({ tree, typed, type, current, nameOf, onDescend }: RowsProps): ReactNode {
  const [limit, setLimit] = useState(FIRST_ROWS)
  const [toggled, setToggled] = useState<Opened>(new Map())
  const rows = useMemo(() => {
    const above = everyBelow(tree).filter(({ path }) => isWithin(current, path))
    const opened = new Map([
      ...(typed ? [] : browsed.value),
      ...above.map(({ id }) => [id, true] as const),
      ...toggled,
    ])
    const first: Branch = { namespace: tree, level: 0, isOpen: undefined }
    return [first, ...branchesOf(tree, { typed, opened })]
  }, [tree, typed, current, toggled])
  const toggle = ({ id, path }: NamespaceTree, isOpen: boolean): void => {
    if (!tree.isWhole) onDescend(path)
    if (!typed) browsed.set(new Map(browsed.value).set(id, isOpen))
    setToggled(new Map(toggled).set(id, isOpen))
  }
  return (
    <ul>
      {rows.slice(0, limit).map(({ namespace, level, isOpen }) => {
        const isUnread = !tree.isWhole && namespace.kind === 'inner'
        const opens = isOpen !== undefined || (isUnread && namespace !== tree)
        return (
          <li key={namespace.id} className="branch" style={indentOf(level)}>
            {opens && (
              <button
                type="button"
                aria-label={`${isOpen ? 'Collapse' : 'Expand'} ${namespace.path}`}
                aria-expanded={isOpen === true}
                onClick={() => toggle(namespace, !isOpen)}
              />
            )}
            {nameOf(namespace)}
            {!isUnread && <small>{number(sumOf(namespace, type))}</small>}
          </li>
        )
      })}
      {rows.length > limit && (
        <li>
          <button type="button" className="inline" onClick={() => setLimit(4 * limit)}>
            Show more
          </button>
        </li>
      )}
    </ul>
  )
}

function sumOf(namespace: NamespaceTree, type: string | undefined): number {
  return countsOf(namespace)
    .filter(([name]) => type === undefined || name === type)
    .reduce((sum, [, count]) => sum + count, 0)
}
