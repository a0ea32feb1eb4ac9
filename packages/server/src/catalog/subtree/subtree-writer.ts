/**
 * Applies the plan of a restore with ordinary commits, which watchers see as ordinary changes.
 * Removals come last, so that an interrupted restore has lost nothing that the backup has.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol/errors'
import type { WriteOutcome } from '../catalog-core.ts'
import { COMMIT_LIMITS } from '../engine.ts'
import { namespaceKey } from '../key-schema.ts'
import { commitOrLose, Lost } from '../concurrency/lost-races.ts'
import type { HostClaimOptions } from '../machines/host-claims.ts'
import type { NamespaceNode } from '../namespaces/namespace-table.ts'
import { claimMatch, isFree, isThere, putName, putNode } from '../namespaces/namespace-write.ts'
import type { Namespaces } from '../namespaces/namespaces.ts'
import { unavailable } from '../refusals.ts'
import { drawChangeId } from '../resource-history/record-format.ts'
import type { ChangeAuthor } from '../resource-history/recorder.ts'
import type { ResourceTypes } from '../resource-types/resource-types.ts'
import { encodeResource } from '../resources/resource-record.ts'
import type { DraftRow } from '../resources/row-draft.ts'
import type { RowParts } from '../resources/row-writer.ts'
import { drawUuid } from '../uuid.ts'
import type { RowChanges, RowsPlan } from './rows-plan.ts'
import { differingSettings, type PlannedNode, type TreePlan } from './tree-plan.ts'

export interface SubtreeParts extends RowParts, HostClaimOptions {
  readonly namespaces: Namespaces
  readonly types: ResourceTypes
}

/**
 * The limits of one batch. Writing a row may also delete another row, and each namespace needs a
 * compare.
 */
const BATCH = {
  rows: 1_000,
  bytes: COMMIT_LIMITS.bytes / 2,
  namespaces: COMMIT_LIMITS.compares - 1,
}
/**
 * The estimated bytes for the namespace and type in a stored key, plus the overhead of an
 * operation.
 */
const KEY_BYTES = 200

export class SubtreeWriter {
  readonly #parts: SubtreeParts
  readonly #path: string
  readonly #author: ChangeAuthor

  constructor(parts: SubtreeParts, path: string, author: ChangeAuthor) {
    this.#author = { ...author, change: drawChangeId(parts.core.options.random) }
    this.#parts = parts
    this.#path = path
  }

  async apply(tree: TreePlan, rows: RowsPlan): Promise<void> {
    const { core, reads, namespaces, types } = this.#parts
    for (const [type, record] of rows.types) await this.#seen(types.put(type, record))
    for (const node of tree.parents) await this.#create(node)
    for (const node of tree.nodes) {
      await this.#vacate(node)
      await (node.isNew ? this.#create(node) : this.#change(node))
    }
    for (const list of rows.changes.values()) await this.#writeRows(list, 'puts')
    for (const list of rows.changes.values()) await this.#writeRows(list, 'removals')
    for (const { id } of tree.surplus.toReversed()) {
      if (!core.tables.namespaces.get(id)) continue
      await this.#seen(namespaces.delete(reads.path(this.#inside(id)), this.#author))
    }
  }

  /**
   * If a different namespace occupies the path, renames that namespace. A later step moves or
   * deletes it.
   */
  async #vacate({ id, saved: { path } }: PlannedNode): Promise<void> {
    const { core, reads, namespaces } = this.#parts
    const other = reads.find(path)
    if (!other || other.id === id) return
    if (path === this.#path) throw changedMeanwhile(path)
    const name = `replaced-${drawUuid(core.options.random)}`
    await this.#seen(namespaces.change(path, { name }))
  }

  /**
   * Recreates a namespace. Unlike a new namespace, it has a given id and gets no copies of
   * templates.
   */
  async #create({ id, saved }: PlannedNode): Promise<void> {
    const { core, reads } = this.#parts
    const { path, name, kind, match, comment } = saved
    const claim = await claimMatch(this.#parts, saved)
    const parent = reads.inner(parentOf(path))
    const record = { parent: parent.id, name, kind, match, comment }
    const revision = await commitOrLose(core, {
      compares: [
        ...isThere(parent),
        isFree(parent.id, name),
        { kind: 'exists', key: namespaceKey(id), exists: false },
        ...claim.compares,
      ],
      then: [putNode(id, record), putName(id, record), ...claim.operations],
    })
    if (revision instanceof Lost) throw changedMeanwhile(path)
    await this.#seen({ revision })
  }

  async #change({ id, saved }: PlannedNode): Promise<void> {
    const { reads, namespaces, hosts } = this.#parts
    const now = this.#inside(id)
    const path = reads.path(now)
    if (path === saved.path && differingSettings(now, saved).length === 0) return
    const { name, match = null, comment } = saved
    const place = path === saved.path ? {} : { name, parent: parentOf(saved.path) }
    await this.#seen(namespaces.change(path, { ...place, match, comment }, { hosts }))
  }

  async #writeRows(list: RowChanges, which: 'puts' | 'removals'): Promise<void> {
    const { type, family } = list
    const inside = (id: string) => this.#inside(id)
    for (const batch of batchesOf(list[which])) {
      const written = this.#parts.writer.write({
        type,
        family,
        objects: [],
        receipt: [],
        author: this.#author,
        hosts: this.#parts.hosts,
        *decide(draft) {
          for (const row of batch) {
            const { nsId, id, key } = row
            inside(nsId)
            const ofId = draft.byId(nsId, id)
            if (ofId) draft.remove(ofId)
            if (which === 'puts') {
              const ofKey = draft.byKey(nsId, key)
              if (ofKey) draft.remove(ofKey)
              draft.addNamed(nsId, row)
            }
            yield undefined
          }
        },
      })
      await this.#seen(written)
    }
  }

  /**
   * Returns a namespace, and throws if it is no longer in the subtree. The caller's rights cover
   * only the subtree, and a namespace may be moved out of it at any time.
   */
  #inside(id: string): NamespaceNode {
    const { namespaces } = this.#parts.core.tables
    const node = namespaces.get(id)
    const top = namespaces.find(this.#path)
    if (node && top && namespaces.place(node).line.includes(top.id)) return node
    throw changedMeanwhile(this.#path)
  }

  /**
   * Waits until the view has a write, because each step reads the previous step's result from the
   * view.
   */
  async #seen(write: Promise<WriteOutcome> | Pick<WriteOutcome, 'revision'>): Promise<void> {
    const { core } = this.#parts
    const { revision } = await write
    if (core.stopping.signal.aborted) throw unavailable('The node is shutting down.')
    await core.readable({ minRevision: revision })
  }
}

function* batchesOf(rows: readonly DraftRow[]): Generator<readonly DraftRow[], void, undefined> {
  let batch: DraftRow[] = []
  let bytes = 0
  const namespaces = new Set<string>()
  for (const row of rows) {
    const size = encodeResource(row).length + 2 * (Buffer.byteLength(row.key) + KEY_BYTES)
    const isFull =
      batch.length === BATCH.rows ||
      bytes + size > BATCH.bytes ||
      namespaces.size === BATCH.namespaces
    if (isFull && batch.length > 0) {
      yield batch
      batch = []
      bytes = 0
      namespaces.clear()
    }
    batch.push(row)
    bytes += size
    namespaces.add(row.nsId)
  }
  if (batch.length > 0) yield batch
}

function parentOf(path: string): string {
  return path.slice(0, Math.max(0, path.lastIndexOf('/')))
}

function changedMeanwhile(key: string): RegistryError {
  const message = `Another client has changed the namespaces of "${key}".`
  return new RegistryError('revision_conflict', message, { details: { key } })
}
