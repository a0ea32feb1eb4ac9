/**
 * Creates, moves and deletes namespaces.
 *
 * @module
 */

import type { NamespaceKind, NamespaceTree } from '@rollcall/protocol'
import type { ReactNode } from 'react'
import { useMay, writing } from '../live/identity.ts'
import { api } from '../live/session.ts'
import { Action, ask } from '../parts/action.tsx'
import { to } from '../parts/route.ts'
import { count } from '../parts/text.tsx'

/** The deepest tree that the catalog allows. */
const depth = 32

/** Returns a namespace and all below it. */
export async function readSubtree(path: string): Promise<NamespaceTree[]> {
  const flat = (tree: NamespaceTree): NamespaceTree[] => [tree, ...tree.children.flatMap(flat)]
  const tree = await api().namespaces.get(path, { depth })
  return tree ? flat(tree) : []
}

export function contentOf({ kind, resources }: NamespaceTree): string {
  const sum = Object.values(resources).reduce((left, right) => left + right, 0)
  return count(sum, kind === 'leaf' ? 'resource' : 'template')
}

export function NamespaceActions({ tree }: { readonly tree: NamespaceTree }): ReactNode {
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
          fields={[{ label: 'Name' }, { label: 'Kind', kind: ['leaf', 'inner'] }]}
          run={async (name, kind) =>
            `Created ${(await api().namespaces.create(path, { name, kind: kind as NamespaceKind })).path}.`
          }
        />
      )}
      {path && mayMove && <button onClick={() => void askToMove(tree)}>Move</button>}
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

async function askToMove({ path, name, revision: ifRevision }: NamespaceTree): Promise<void> {
  // A very large tree cannot be read at once, but can be moved.
  const below = await readSubtree(path).then(
    (all) => count(all.length - 1, 'namespace'),
    () => 'all namespaces',
  )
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

function parentOf(path: string): string {
  return path.split('/').slice(0, -1).join('/')
}
