/**
 * Creates, edits, moves and deletes namespaces.
 *
 * @module
 */

import type { NamespaceKind, NamespaceTree } from '@rollcall/protocol'
import type { ReactNode } from 'react'
import type { Subtree } from '../../live/catalog.ts'
import { useMay, writing } from '../../live/identity.ts'
import { api } from '../../live/connection.ts'
import { everyBelow, parentOf } from '../../model/tree.ts'
import { Action, ask, type Field } from '../../parts/action.tsx'
import { to } from '../../parts/route.ts'
import { count } from '../../parts/text.tsx'

const MATCH: Field = { label: 'Takes hostnames (optional)', example: '^web-[0-9]+$' }

function contentOf({ kind, resources }: NamespaceTree): string {
  const sum = Object.values(resources).reduce((left, right) => left + right, 0)
  return count(sum, kind === 'leaf' ? 'resource' : 'template')
}

export function NamespaceActions({ tree }: { readonly tree: Subtree }): ReactNode {
  const { path } = tree
  const whole = writing('namespaces', path, { below: 'all' })
  const mayMove = useMay()(whole)
  return (
    <>
      {tree.kind === 'inner' && (
        <Action
          needs={writing('namespaces', path, { below: 'some' })}
          label="Add namespace"
          effect={`The new namespace gets a copy of ${contentOf(tree)}. A leaf contains resources, and an inner one further namespaces.`}
          fields={[
            { label: 'Name', isRequired: true },
            { label: 'Kind', kind: ['leaf', 'inner'] },
            MATCH,
            { label: 'Comment (optional)' },
          ]}
          run={async (...[name = '', kind, match, comment = '']) => {
            const body = { name, kind: kind as NamespaceKind, comment, ...(match && { match }) }
            return `Created ${(await api().namespaces.create(path, body)).path}.`
          }}
        />
      )}
      {path && <Edit tree={tree} />}
      {path && mayMove && <button onClick={() => askToMove(tree)}>Move</button>}
      {path && (
        <Action
          needs={whole}
          label="Delete"
          effect={`This deletes ${path} with ${contentOf(tree)}. It is refused while it contains namespaces or machines.`}
          run={async () => {
            await api().namespaces.delete(path)
            location.assign(to('namespaces', { ns: parentOf(path) }))
            return `Deleted ${path}.`
          }}
        />
      )}
    </>
  )
}

function Edit({ tree }: { readonly tree: NamespaceTree }): ReactNode {
  const { path, kind, revision: ifRevision } = tree
  const isLeaf = kind === 'leaf'
  return (
    <Action
      needs={writing('namespaces', path)}
      label="Edit"
      effect={
        isLeaf
          ? `A new machine registers in ${path} if this RE2 expression matches a part of its hostname. Machines that are already in the tree stay where they are.`
          : `This changes the comment of ${path}.`
      }
      fields={[
        ...(isLeaf ? [{ ...MATCH, value: tree.match ?? '' }] : []),
        { label: 'Comment (optional)', value: tree.comment },
      ]}
      run={async (...values) => {
        const patch = { comment: values.at(-1) ?? '', ...(isLeaf && { match: values[0] || null }) }
        await api().namespaces.change(path, { ...patch, ifRevision })
        return `Saved ${path}.`
      }}
    />
  )
}

function askToMove(tree: Subtree): void {
  const { path, name, revision: ifRevision } = tree
  const below = tree.isWhole ? count(everyBelow(tree).length - 1, 'namespace') : 'all namespaces'
  ask({
    label: 'Move',
    effect: `This moves ${path} with ${below} below it, and all their resources. Clients then need the new paths.`,
    fields: [
      { label: 'Parent (empty for the root)', value: parentOf(path) },
      { label: 'Name', value: name },
    ],
    async run(parent, renamed) {
      const moved = await api().namespaces.change(path, { parent, name: renamed, ifRevision })
      location.assign(to('namespaces', { ns: moved.path }))
      return `Moved ${path} to ${moved.path}.`
    },
  })
}
