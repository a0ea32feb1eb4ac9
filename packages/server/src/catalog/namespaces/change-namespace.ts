import { RegistryError } from '@rollcall/protocol/errors'
import type { Compare, Operation } from '../engine.ts'
import { siblingKey } from '../key-schema.ts'
import { commitOrLose, Lost, untilWon } from '../concurrency/lost-races.ts'
import { checkRevision, revisionConflict } from '../refusals.ts'
import {
  checkFree,
  checkNotBuiltIn,
  claimMatch,
  isAsSeen,
  isFree,
  putName,
  putNode,
  type NamespaceWritten,
  type NamespaceWrite,
} from './namespace-write.ts'
import { checkComment, checkDepth, checkMatch, checkName } from './namespace-checks.ts'
import { presentNode } from './present-node.ts'
import { ROOT_ID, type NamespaceRecord } from './namespace-record.ts'
import type { NamespaceNode } from './namespace-table.ts'

/** Absent fields stay as they are. */
export interface NamespacePatch {
  readonly name?: string | undefined
  /** The path of the new parent. The whole subtree moves. */
  readonly parent?: string | undefined
  /** Null removes the pattern. */
  readonly match?: string | null | undefined
  readonly comment?: string | undefined
  readonly ifRevision?: number | undefined
}

export async function changeNamespace(
  write: NamespaceWrite,
  path: string,
  patch: NamespacePatch,
): Promise<NamespaceWritten> {
  if (patch.name !== undefined) checkName(patch.name)
  if (patch.comment !== undefined) checkComment(patch.comment)
  if (patch.ifRevision !== undefined) checkRevision('ifRevision', patch.ifRevision)
  checkMatch(patch.match)
  const { core, reads } = write
  return untilWon(core, path, async () => {
    const node = reads.get(path)
    checkIfRevision(node, path, patch.ifRevision)
    const claim = await claimMatch(write, patched(node, patch, undefined), node.match)
    if (reads.find(path) !== node) return new Lost(core.view.revision)
    const target = patch.parent === undefined ? undefined : reads.inner(patch.parent)
    const record = patched(node, patch, target)
    const isElsewhere = record.parent !== node.parent || record.name !== node.name
    if (isElsewhere || node.id === ROOT_ID) checkNotBuiltIn(node, path)
    const compares: Compare[] = [isAsSeen(node), ...claim.compares]
    const then: Operation[] = [putNode(node.id, record), ...claim.operations]
    if (isElsewhere) {
      checkFree(write, record.parent, record.name)
      compares.push(isFree(record.parent, record.name))
      if (target) compares.push(...checkPlace(write, node, target))
      then.push(
        { kind: 'delete', key: siblingKey(node.parent, node.name) },
        putName(node.id, record),
      )
    }
    const revision = await commitOrLose(core, { compares, then: [...then, ...write.receipt] })
    if (revision instanceof Lost) return revision
    const isBehind = !(await core.waitForView(revision))
    const changed = { ...record, id: node.id, revision }
    return {
      namespace: presentNode(changed, placeOf(write, changed), reads.rootName),
      revision,
      isBehind,
    }
  })
}

function patched(
  node: NamespaceNode,
  { name, match, comment }: NamespacePatch,
  target: NamespaceNode | undefined,
): NamespaceRecord {
  return {
    parent: target?.id ?? node.parent,
    name: name ?? node.name,
    kind: node.kind,
    match: match === undefined ? node.match : checkMatch(match),
    comment: comment ?? node.comment,
  }
}

function checkIfRevision(node: NamespaceNode, path: string, expected: number | undefined): void {
  if (expected === undefined || expected === node.revision) return
  throw revisionConflict({ key: path, expected, actual: node.revision })
}

/**
 * Rejects a move of a namespace into itself. The commit compares all namespaces above the target,
 * because two concurrent moves could create a cycle.
 */
function checkPlace(
  { core, reads }: NamespaceWrite,
  node: NamespaceNode,
  target: NamespaceNode,
): readonly Compare[] {
  const { namespaces } = core.tables
  const { line } = namespaces.place(target)
  if (line.includes(node.id)) {
    const path = reads.path(node)
    const message = `"${path}" cannot be moved into itself; choose a parent that is not below it.`
    const details = { path, parent: reads.path(target) }
    throw new RegistryError('would_cycle', message, { details })
  }
  checkDepth(line.length + namespaces.height(node))
  return line.map((id) => isAsSeen(namespaces.get(id) as NamespaceNode))
}

/** Returns the new path, even if the view does not have the change yet. */
function placeOf({ core, reads }: NamespaceWrite, { parent, name, id }: NamespaceNode): string {
  const { namespaces } = core.tables
  const above = namespaces.get(parent)
  if (!above) return id === ROOT_ID ? '' : name
  const path = reads.path(above)
  return path === '' ? name : `${path}/${name}`
}
