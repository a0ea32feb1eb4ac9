import { RegistryError, hasCode } from '@rollcall/protocol/errors'
import type { RestoreAnswer } from '../backup/backups.ts'
import { untilStopped } from '../backup/restore-run.ts'
import { warningsOf } from '../backup/backup-reader.ts'
import type { HostClaimOptions } from '../machines/host-claims.ts'
import type { AmongPaths } from '../namespaces/namespace-reads.ts'
import { claimMatch, type NamespaceWrite } from '../namespaces/namespace-write.ts'
import { RowsPlan } from './rows-plan.ts'
import { readSubtree, type SavedNode, type SavedSubtree } from './saved-subtree.ts'
import { SubtreeReport } from './subtree-report.ts'
import { SubtreeWriter, type SubtreeParts } from './subtree-writer.ts'
import type { VersionAuthor } from '../history/history-record.ts'
import { planTree } from './tree-plan.ts'

/**
 * The caller's rights outside the subtree. `createParent` and `describeType` throw if the caller
 * lacks the right.
 */
interface SubtreeGuard extends HostClaimOptions {
  readonly createParent: (path: string) => void
  readonly describeType: (type: string) => void
  readonly readable: AmongPaths
}

export interface SubtreeOptions extends VersionAuthor {
  /** The path of the subtree, in the backup and in the catalog. */
  readonly ns: string
  /** Reports the changes without making them. */
  readonly isDryRun?: boolean | undefined
  readonly guard?: SubtreeGuard | undefined
}

export interface SubtreeAnswer extends RestoreAnswer {
  readonly subtree: Pick<SubtreeReport, 'counts' | 'changes'>
}

/** Restores single subtrees from backups. */
export class Subtrees {
  readonly #parts: SubtreeParts
  #isRunning = false

  constructor(parts: SubtreeParts) {
    this.#parts = parts
  }

  /**
   * Makes a subtree equal to that of a backup. Checks the file and all changes first, and then
   * writes in several commits. After a failure, a second call completes the restore.
   */
  async restore(
    upload: AsyncIterable<Uint8Array>,
    options: SubtreeOptions,
  ): Promise<SubtreeAnswer> {
    // Each restore keeps its subtree in memory.
    if (this.#isRunning) {
      const message = 'This node is restoring another subtree; try again when it has finished.'
      throw new RegistryError('restore_in_progress', message)
    }
    this.#isRunning = true
    try {
      return await this.#restore(upload, { ...options, ns: options.ns.normalize() })
    } finally {
      this.#isRunning = false
    }
  }

  async #restore(
    upload: AsyncIterable<Uint8Array>,
    { ns, isDryRun = false, guard, principal, bearer }: SubtreeOptions,
  ): Promise<SubtreeAnswer> {
    const { core } = this.#parts
    const { clock, engine } = core.options
    const startedMs = clock.monotonicMs()
    const chunks = untilStopped(upload, core.stopping.signal)
    const file = await readSubtree(chunks, ns, { ...core.options, memory: core.memory })
    await core.readable({ consistency: 'linearizable' })
    const report = new SubtreeReport()
    const hosts = guard?.hosts
    const saved = await withAllowedRules({ core, hosts }, file, report)
    const tree = planTree(core, saved, report)
    for (const parent of tree.parents) guard?.createParent(parent.saved.path)
    const rows = new RowsPlan({
      core,
      hosts,
      saved,
      tree,
      report,
      readable: guard?.readable ?? (() => true),
    })
    await rows.build()
    for (const type of rows.types.keys()) guard?.describeType(type)
    if (!isDryRun)
      await new SubtreeWriter({ ...this.#parts, hosts }, ns, { principal, bearer })
        .apply(tree, rows)
        .catch(throwUnfinished)
    return {
      revision: core.view.revision,
      isBehind: false,
      generation: engine.status().generation,
      count: saved.file.size.entries,
      ...(await warningsOf(saved.file, () => report.counts.removed > 0)),
      replacedWrites: 0,
      tookMs: Math.round(clock.monotonicMs() - startedMs),
      subtree: { counts: report.counts, changes: report.changes },
    }
  }
}

function throwUnfinished(error: unknown): never {
  if (!(error instanceof RegistryError)) throw error
  const message = `${error.message} The restore may be incomplete; repeat it.`
  throw new RegistryError(error.code, message, { cause: error, details: error.details })
}

/**
 * Removes from a saved subtree the `match` rules that the caller may not set; each such leaf keeps
 * its current rule. The caller supplies the backup file, so the file does not prove that a leaf
 * ever had the rule.
 */
async function withAllowedRules(
  write: Pick<NamespaceWrite, 'core' | 'hosts'>,
  saved: SavedSubtree,
  report: SubtreeReport,
): Promise<SavedSubtree> {
  if (!write.hosts) return saved
  const tree = planTree(write.core, saved, new SubtreeReport())
  const nodes: SavedNode[] = []
  for (const { id, saved: node } of tree.nodes) {
    const match = tree.inside.get(id)?.match
    try {
      await claimMatch(write, node, match)
      nodes.push(node)
    } catch (error) {
      if (!hasCode(error, 'forbidden')) throw error
      const detail = 'its match could find machines of others; ask an operator to set it'
      report.add({ action: 'skipped', kind: 'namespace', ns: node.path, detail })
      nodes.push({ ...node, match })
    }
  }
  return { ...saved, nodes }
}
