/**
 * Creates, edits, moves and deletes namespaces.
 *
 * @module
 */

import { KIND_WORDS, namespaceDoubt, paddingDoubt, type NamespaceTree } from '@rollcall/protocol'
import type { ReactNode } from 'react'
import type { Subtree } from '../../live/catalog.ts'
import { useMay, writing } from '../../live/identity.ts'
import { api } from '../../live/connection.ts'
import { everyBelow, MACHINE, parentOf } from '../../model/tree.ts'
import { Action, ask, type Field } from '../../parts/action.tsx'
import { checkedField } from '../../parts/correction.tsx'
import { to } from '../../parts/route.ts'
import { count } from '../../parts/text.tsx'

const NAME: Field = { label: 'Name', View: checkedField('This name', namespaceDoubt) }
const MATCH: Field = {
  label: 'Hostname pattern (optional)',
  example: '^web-[0-9]+$',
  View: checkedField('The pattern', paddingDoubt),
}
const KINDS =
  'A leaf contains resources, such as machines. A branch contains namespaces and templates.'
/** The leaf for machines that match no pattern. */
const POOL = 'pool'

function contentOf({ kind, resources }: NamespaceTree): string {
  const sum = Object.values(resources).reduce((left, right) => left + right, 0)
  return count(sum, kind === 'leaf' ? 'resource' : 'template')
}

export function NamespaceActions({ tree }: { readonly tree: Subtree }): ReactNode {
  const { path } = tree
  const whole = writing('namespaces', path, { below: 'all' })
  const mayMove = useMay()(whole)
  // Only the node can distinguish copies of templates from other resources, so the node may still
  // refuse to change the kind.
  const mayChangeKind =
    path !== '' && path !== POOL && tree.children.length === 0 && !tree.resources[MACHINE]
  return (
    <>
      {(tree.kind === 'inner' || (mayChangeKind && !tree.match)) && <Add tree={tree} />}
      {path && <Edit tree={tree} />}
      {mayChangeKind && <ChangeKind tree={tree} />}
      {path && mayMove && <button onClick={() => askToMove(tree)}>Move</button>}
      {path && (
        <Action
          needs={whole}
          label="Delete"
          effect={`This deletes ${path} with ${contentOf(tree)}. A namespace cannot be deleted while it contains namespaces or machines.`}
          run={() => api().namespaces.delete(path)}
          done={`Deleted ${path}.`}
          next={to('namespaces', { ns: parentOf(path) })}
        />
      )}
    </>
  )
}

function Add({ tree }: { readonly tree: NamespaceTree }): ReactNode {
  const { path } = tree
  const effect =
    tree.kind === 'inner'
      ? `The new namespace gets a copy of ${contentOf(tree)}.`
      : `${path} then becomes a branch, so it must be empty.`
  return (
    <Action
      needs={writing('namespaces', path, { below: 'some' })}
      label="Add namespace"
      effect={`${effect} ${KINDS} New machines whose hostname matches the pattern of a leaf are placed there.`}
      fields={[
        { ...NAME, isRequired: true },
        { label: 'Kind', kind: [KIND_WORDS.leaf, KIND_WORDS.inner] },
        MATCH,
        { label: 'Comment (optional)' },
      ]}
      run={async ([name = '', word, match, comment = ''], attempt) => {
        const kind = word === KIND_WORDS.leaf ? 'leaf' : 'inner'
        const body = { name, kind, comment, ...(match && { match }) } as const
        return `Created ${(await api().namespaces.create(path, body, attempt)).path}.`
      }}
    />
  )
}

function ChangeKind({ tree }: { readonly tree: NamespaceTree }): ReactNode {
  const { path, match, revision: ifRevision } = tree
  const kind = tree.kind === 'leaf' ? 'inner' : 'leaf'
  const word = KIND_WORDS[kind]
  return (
    <Action
      needs={writing('namespaces', path)}
      label={`Turn into a ${word}`}
      effect={`This turns ${path} into a ${word}, if it is empty. ${KINDS}`}
      warning={
        match ? 'Its hostname pattern is removed, since a branch has no machines.' : undefined
      }
      run={(_, attempt) =>
        api().namespaces.change(path, { kind, ifRevision, ...(match && { match: null }) }, attempt)
      }
      done={`${path} is now a ${word}.`}
    />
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
          ? `A new machine registers in ${path} if this regular expression (RE2) matches a part of its hostname. Machines that are already in the tree stay where they are.`
          : `This changes the comment of ${path}.`
      }
      fields={[
        ...(isLeaf ? [{ ...MATCH, value: tree.match ?? '' }] : []),
        { label: 'Comment (optional)', value: tree.comment },
      ]}
      run={async (values, attempt) => {
        const patch = { comment: values.at(-1) ?? '', ...(isLeaf && { match: values[0] || null }) }
        await api().namespaces.change(path, { ...patch, ifRevision }, attempt)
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
      { ...NAME, value: name },
    ],
    async run([parent = '', renamed = ''], attempt) {
      const moved = await api().namespaces.change(
        path,
        { parent, name: renamed, ifRevision },
        attempt,
      )
      location.assign(to('namespaces', { ns: moved.path }))
      return `Moved ${path} to ${moved.path}.`
    },
  })
}
