import { commitOrLose, Lost, untilWon } from '../concurrency/lost-races.ts'
import {
  checkFree,
  claimMatch,
  isFree,
  isThere,
  putName,
  putNode,
  type NamespaceWritten,
  type NamespaceWrite,
} from './namespace-write.ts'
import { asParent, freeContent } from './change-kind.ts'
import { drawUuid } from '../uuid.ts'
import {
  checkComment,
  checkDepth,
  checkKind,
  checkMatch,
  checkNamespaceName,
} from './namespace-checks.ts'
import { presentNode } from './namespace-table.ts'
import { freeCopies, planCopies, type FirstContent } from './template-copies.ts'
import type { NamespaceRecord, NamespaceKind } from './namespace-record.ts'

export interface NewNamespace extends Omit<FirstContent, 'hosts'> {
  readonly name: string
  readonly kind: NamespaceKind
  readonly match?: string | undefined
  readonly comment?: string | undefined
}

export async function createNamespace(
  write: NamespaceWrite,
  parentPath: string,
  { name: given, kind, match, comment = '', ...content }: NewNamespace,
): Promise<NamespaceWritten> {
  const { core, reads } = write
  const name = checkNamespaceName(core, given)
  checkKind(kind)
  checkComment(comment)
  const fields = { name, kind, match: checkMatch(match), comment }
  const path = parentPath === '' ? name : `${parentPath.normalize()}/${name}`
  return untilWon(core, path, async () => {
    const claim = await claimMatch(write, fields)
    await freeCopies(write, reads.get(parentPath), content)
    await freeContent(write, reads.get(parentPath))
    const parent = reads.get(parentPath)
    const branch = asParent(write, parent)
    checkFree(write, parent.id, name)
    checkDepth(core.tables.namespaces.place(parent).line.length)
    const id = drawUuid(core.options.random)
    const record: NamespaceRecord = { parent: parent.id, ...fields }
    const copies = planCopies(write, parent, { ...content, id, kind, hosts: write.hosts })
    const revision = await commitOrLose(core, {
      compares: [
        ...isThere(parent),
        isFree(parent.id, name),
        ...branch.compares,
        ...copies.compares,
        ...claim.compares,
      ],
      then: [
        ...branch.operations,
        putNode(id, record),
        putName(id, record),
        ...copies.operations,
        ...claim.operations,
        ...write.receipt,
      ],
    })
    if (revision instanceof Lost) return revision
    const namespace = presentNode({ ...record, id, revision }, path, reads.rootName)
    const branched = parent.kind === 'leaf' ? parentPath : undefined
    return { namespace, branched, revision, isBehind: !(await core.waitForView(revision)) }
  })
}
