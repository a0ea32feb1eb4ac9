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
import { asParent, freeContent, otherKind, SAME_KIND } from './change-kind.ts'
import {
  checkComment,
  checkDepth,
  checkKind,
  checkMatch,
  checkNamespaceName,
} from './namespace-checks.ts'
import { presentNode, type NamespaceNode } from './namespace-table.ts'
import { ROOT_ID, type NamespaceKind, type NamespaceRecord } from './namespace-record.ts'

/** Changes to a namespace. Absent fields stay as they are. */
export interface NamespacePatch {
  readonly name?: string | undefined
  /** The path of the new parent. The whole subtree moves. */
  readonly parent?: string | undefined
  /** The new kind. Only an empty namespace can change its kind. */
  readonly kind?: NamespaceKind | undefined
  /** Null removes the pattern. */
  readonly match?: string | null | undefined
  readonly comment?: string | undefined
  readonly ifRevision?: number | undefined
}

export async function changeNamespace(
  write: NamespaceWrite,
  path: string,
  given: NamespacePatch,
): Promise<NamespaceWritten> {
  const { core, reads } = write
  const patch =
    given.name === undefined ? given : { ...given, name: checkNamespaceName(core, given.name) }
  if (patch.kind !== undefined) checkKind(patch.kind)
  if (patch.comment !== undefined) checkComment(patch.comment)
  if (patch.ifRevision !== undefined) checkRevision('ifRevision', patch.ifRevision)
  checkMatch(patch.match)
  return untilWon(core, path, async () => {
    const node = reads.get(path)
    checkIfRevision(node, path, patch.ifRevision)
    // A branch's pattern has no effect, so no earlier write has checked whose machines it matches.
    const inEffect = node.kind === 'leaf' ? node.match : undefined
    const claim = await claimMatch(write, patched(node, patch, undefined), inEffect)
    if (patch.kind !== undefined) await freeContent(write, node)
    if (patch.parent !== undefined) await freeContent(write, reads.get(patch.parent))
    if (reads.find(path) !== node) return new Lost(core.view.revision)
    const target = patch.parent === undefined ? undefined : reads.get(patch.parent)
    const branch = target ? asParent(write, target) : SAME_KIND
    const record = patched(node, patch, target)
    const isElsewhere = record.parent !== node.parent || record.name !== node.name
    if (isElsewhere || node.id === ROOT_ID) checkNotBuiltIn(node, path)
    const kind = record.kind === node.kind ? SAME_KIND : otherKind(write, node)
    const compares: Compare[] = [isAsSeen(node), ...claim.compares, ...kind.compares]
    const then: Operation[] = [putNode(node.id, record), ...claim.operations, ...kind.operations]
    if (isElsewhere) {
      checkFree(write, record.parent, record.name)
      compares.push(isFree(record.parent, record.name))
      if (target) compares.push(...checkPlace(write, node, target), ...branch.compares)
      then.push(
        ...branch.operations,
        { kind: 'delete', key: siblingKey(node.parent, node.name) },
        putName(node.id, record),
      )
    }
    const revision = await commitOrLose(core, { compares, then: [...then, ...write.receipt] })
    if (revision instanceof Lost) return revision
    const isBehind = !(await core.waitForView(revision))
    const changed = { ...record, id: node.id, revision }
    return {
      namespace: presentNode(changed, changedPathOf(write, changed), reads.rootName),
      branched: target?.kind === 'leaf' ? patch.parent : undefined,
      revision,
      isBehind,
    }
  })
}

function patched(
  node: NamespaceNode,
  { name, kind, match, comment }: NamespacePatch,
  target: NamespaceNode | undefined,
): NamespaceRecord {
  return {
    parent: target?.id ?? node.parent,
    name: name ?? node.name,
    kind: kind ?? node.kind,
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
function changedPathOf(
  { core, reads }: NamespaceWrite,
  { parent, name, id }: NamespaceNode,
): string {
  const { namespaces } = core.tables
  const above = namespaces.get(parent)
  if (!above) return id === ROOT_ID ? '' : name
  const path = reads.path(above)
  return path === '' ? name : `${path}/${name}`
}
