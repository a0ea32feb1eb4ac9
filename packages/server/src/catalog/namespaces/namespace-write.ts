/**
 * Helpers that all writes of namespaces share.
 *
 * @module
 */

import type { WriteOutcome } from '../catalog-core.ts'
import type { Compare, Operation } from '../engine.ts'
import { unchanged, type CommitPart } from '../engine/commit-parts.ts'
import { putRecord } from '../json-record.ts'
import { namespaceKey, siblingKey } from '../key-schema.ts'
import { claimsOf, type HostClaimOptions } from '../machines/host-claims.ts'
import { PUT_RULES_GUARD } from '../machines/host-guards.ts'
import { alreadyExists, forbidden, placeName } from '../refusals.ts'
import { BUILT_IN, type NamespaceRecord } from './namespace-record.ts'
import type { Namespace, NamespaceNode } from './namespace-table.ts'
import type { TreeParts } from './tree-parts.ts'

export interface NamespaceWritten extends WriteOutcome {
  readonly namespace: Namespace
  /** The path of its new parent, if that was a leaf and has become a branch. */
  readonly branched?: string | undefined
}

export interface BranchOptions {
  /** Whether the leaf at a path may become a branch to get a child. By default, none may. */
  readonly mayBranch?: ((path: string) => boolean) | undefined
}

export interface NamespaceWrite extends TreeParts, HostClaimOptions, BranchOptions {
  /** Records an idempotent request. It must be part of the commit. */
  readonly receipt: readonly Operation[]
}

/**
 * Returns a compare that succeeds if the namespace is unchanged. A namespace without a record has
 * revision 0.
 */
export function isAsSeen({ id, revision }: Pick<NamespaceNode, 'id' | 'revision'>): Compare {
  return unchanged(namespaceKey(id), revision)
}

/**
 * Returns the compares that ensure that the namespace still exists and has the same kind. Built-in
 * namespaces need none.
 */
export function isThere(node: Pick<NamespaceNode, 'id' | 'revision'>): readonly Compare[] {
  return BUILT_IN.has(node.id) ? [] : [isAsSeen(node)]
}

/** Returns a compare that succeeds if no child of the parent has this name. */
export function isFree(parentId: string, name: string): Compare {
  return { kind: 'exists', key: siblingKey(parentId, name), exists: false }
}

export function putNode(id: string, record: NamespaceRecord): Operation {
  return putRecord(namespaceKey(id), record)
}

export function putName(id: string, { parent, name }: NamespaceRecord): Operation {
  return { kind: 'put', key: siblingKey(parent, name), value: Buffer.from(id) }
}

/**
 * Returns the commit part that is needed to give a namespace a `match` rule in place of `before`.
 * Rejects with `forbidden` if the rule could match other callers' machines.
 */
export async function claimMatch(
  write: Pick<NamespaceWrite, 'core' | 'hosts'>,
  { kind, match }: Pick<NamespaceRecord, 'kind' | 'match'>,
  before?: string,
): Promise<CommitPart> {
  if (kind !== 'leaf' || match === undefined || match === before) {
    return { compares: [], operations: [] }
  }
  const compare = await claimsOf(write.core, write)?.checkMatch(match)
  return { compares: compare ? [compare] : [], operations: [PUT_RULES_GUARD] }
}

/** Throws `forbidden` for a built-in namespace. */
export function checkNotBuiltIn({ id }: NamespaceNode, path: string): void {
  if (!BUILT_IN.has(id)) return
  throw forbidden(
    `${placeName(path)} is built in, and cannot be renamed, moved, deleted or given another kind.`,
    {
      path,
    },
  )
}

/** Throws `already_exists` if a sibling has the name. */
export function checkFree({ core, reads }: NamespaceWrite, parentId: string, name: string): void {
  const sibling = core.tables.namespaces.child(parentId, name)
  if (!sibling) return
  const path = reads.path(sibling)
  throw alreadyExists(`The namespace "${path}" already exists; choose another name.`, { path })
}
