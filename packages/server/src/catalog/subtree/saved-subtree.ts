/**
 * Reads one subtree from a backup. It checks the whole file, and keeps only the subtree in memory.
 *
 * @module
 */

import { checkLimit, RegistryError } from '@rollcall/protocol/errors'
import { appendTo, Slices } from '@rollcall/runtime'
import { BackupReader, type BackupSummary } from '../backup/backup-reader.ts'
import type { BackupEntry } from '../backup/parse-line.ts'
import {
  FAMILY,
  parseListKey,
  parseNamespaceKey,
  parseTypeKey,
  type ListFamily,
} from '../key-schema.ts'
import { viewBytesOf } from '../backup/format.ts'
import type { RestoreRunOptions } from '../backup/restore-run.ts'
import { SUBTREE_LIMITS } from '../limits.ts'
import { checkDepth } from '../namespaces/namespace-checks.ts'
import {
  BUILT_IN,
  decodeNamespace,
  ROOT_ID,
  type NamespaceRecord,
} from '../namespaces/namespace-record.ts'
import { decodeType, type TypeRecord } from '../resource-types/type-table.ts'
import { decodeResource, type ResourceRecord } from '../resources/resource-record.ts'

export interface SavedNode extends NamespaceRecord {
  readonly id: string
  readonly path: string
  /** Its resources or templates, by type. */
  readonly lists: Map<string, ResourceRecord[]>
}

export interface SavedSubtree {
  /** From the root to the parent of the subtree, without their lists. */
  readonly above: readonly SavedNode[]
  readonly top: SavedNode
  /** The subtree's namespaces, top first, with each namespace before its children. */
  readonly nodes: readonly SavedNode[]
  readonly types: ReadonlyMap<string, TypeRecord>
  /** The stored keys of the resources outside the subtree. */
  readonly outside: ReadonlySet<string>
  /** Describes the whole backup, not only this subtree. */
  readonly file: BackupSummary
}

export function familyOf({ kind }: Pick<NamespaceRecord, 'kind'>): ListFamily {
  return kind === 'leaf' ? FAMILY.resource : FAMILY.template
}

/** Rejects with `invalid_backup`, `namespace_not_found` or `limit_exceeded`. */
export async function readSubtree(
  upload: AsyncIterable<Uint8Array>,
  path: string,
  {
    clock,
    memory,
    selfRegistrationOf,
  }: Pick<RestoreRunOptions, 'clock' | 'memory' | 'selfRegistrationOf'>,
): Promise<SavedSubtree> {
  const reader = new BackupReader(selfRegistrationOf)
  const collector = new Collector(path)
  const slices = new Slices(clock)
  for await (const chunk of upload) {
    for (const entry of reader.take(chunk)) {
      collector.take(entry)
      if (slices.isOver()) await slices.pause()
    }
    await memory?.checkRestore(collector.viewBytes)
  }
  return collector.finish(reader.finish())
}

/** Relies on the order of a backup: namespaces come before their content. */
class Collector {
  /**
   * The memory that the kept entries will take in the view, in addition to the copy that is already
   * on the heap.
   */
  viewBytes = 0
  readonly #path: string
  readonly #records = new Map(BUILT_IN)
  readonly #types = new Map<string, TypeRecord>()
  readonly #outside = new Set<string>()
  readonly #above: SavedNode[] = []
  #nodes: ReadonlyMap<string, SavedNode> | undefined
  #bytes = 0

  constructor(path: string) {
    this.#path = path
  }

  take({ key, value }: BackupEntry): void {
    const family = key.charAt(0)
    if (family === FAMILY.namespace) {
      this.#keep(key, value.length)
      this.#records.set(parseNamespaceKey(key), decodeNamespace(value))
    } else if (family === FAMILY.type) {
      this.#keep(key, value.length)
      this.#types.set(parseTypeKey(key).type, decodeType(value))
    } else if (family === FAMILY.resource || family === FAMILY.template) this.#takeRow(key, value)
  }

  finish(file: BackupSummary): SavedSubtree {
    const nodes = [...(this.#nodes ?? this.#resolve()).values()]
    const [top] = nodes
    if (top) {
      return { above: this.#above, top, nodes, types: this.#types, outside: this.#outside, file }
    }
    const message = `The backup has no namespace "${this.#path}"; give the path that it had when the backup was taken.`
    throw new RegistryError('namespace_not_found', message, { details: { path: this.#path } })
  }

  #takeRow(key: string, value: Buffer): void {
    const place = parseListKey(key)
    if (place?.kind !== 'row') return
    this.#nodes ??= this.#resolve()
    const node = this.#nodes.get(place.nsId)
    this.#keep(key, node ? value.length : 0)
    if (!node) this.#outside.add(key)
    else if (key.startsWith(familyOf(node))) {
      appendTo(node.lists, place.type, decodeResource(value))
    }
  }

  #keep(key: string, valueBytes: number): void {
    const { bytes, entryBytes } = SUBTREE_LIMITS
    this.#bytes += key.length + valueBytes + entryBytes
    if (valueBytes > 0) this.viewBytes += viewBytesOf(key, valueBytes)
    checkLimit('bytes of a restored subtree', bytes, this.#bytes)
  }

  /** Returns the namespaces of the subtree by id; none if the backup lacks the path. */
  #resolve(): ReadonlyMap<string, SavedNode> {
    const children = new Map<string, (NamespaceRecord & { readonly id: string })[]>()
    for (const [id, record] of this.#records) {
      appendTo(children, record.parent, { ...record, id })
    }
    const below = ({ id, path }: Pick<SavedNode, 'id' | 'path'>): SavedNode[] =>
      (children.get(id) ?? []).map((child) => ({
        ...child,
        path: path === '' ? child.name : `${path}/${child.name}`,
        lists: new Map(),
      }))
    let top = below({ id: '', path: '' }).find(({ id }) => id === ROOT_ID)
    for (const name of this.#path === '' ? [] : this.#path.split('/')) {
      if (top) this.#above.push(top)
      top = top && below(top).find((child) => child.name === name)
    }
    if (!top) return new Map()
    const nodes = new Map([[top.id, top]])
    for (const node of nodes.values()) {
      checkDepth(node.path.split('/').length)
      for (const child of below(node)) nodes.set(child.id, child)
    }
    return nodes
  }
}
