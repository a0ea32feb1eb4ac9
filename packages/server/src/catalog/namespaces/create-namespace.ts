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
import { drawUuid } from '../uuid.ts'
import { checkComment, checkDepth, checkKind, checkMatch, checkName } from './namespace-checks.ts'
import { presentNode } from './present-node.ts'
import type { FirstContent, TemplateCopies } from './template-copies.ts'
import type { NamespaceRecord, NamespaceKind } from './namespace-record.ts'

export interface NewNamespace extends Omit<FirstContent, 'hosts'> {
  /** 1 to 64 of `a-z 0-9 -`. */
  readonly name: string
  readonly kind: NamespaceKind
  readonly match?: string | undefined
  readonly comment?: string | undefined
}

export async function createNamespace(
  write: NamespaceWrite & { readonly templates: TemplateCopies },
  parentPath: string,
  { name, kind, match, comment = '', ...content }: NewNamespace,
): Promise<NamespaceWritten> {
  checkName(name)
  checkKind(kind)
  checkComment(comment)
  const fields = { name, kind, match: checkMatch(match), comment }
  const path = parentPath === '' ? name : `${parentPath}/${name}`
  const { core, reads } = write
  return untilWon(core, path, async () => {
    const claim = await claimMatch(write, fields)
    await write.templates.free(reads.inner(parentPath), content)
    const parent = reads.inner(parentPath)
    checkFree(write, parent.id, name)
    checkDepth(core.tables.namespaces.place(parent).line.length)
    const id = drawUuid(core.options.random)
    const record: NamespaceRecord = { parent: parent.id, ...fields }
    const copies = write.templates.plan(parent, { id, kind }, { ...content, hosts: write.hosts })
    const revision = await commitOrLose(core, {
      compares: [
        ...isThere(parent),
        isFree(parent.id, name),
        ...copies.compares,
        ...claim.compares,
      ],
      then: [
        putNode(id, record),
        putName(id, record),
        ...copies.operations,
        ...claim.operations,
        ...write.receipt,
      ],
    })
    if (revision instanceof Lost) return revision
    const namespace = presentNode({ ...record, id, revision }, path, reads.rootName)
    return { namespace, revision, isBehind: !(await core.waitForView(revision)) }
  })
}
