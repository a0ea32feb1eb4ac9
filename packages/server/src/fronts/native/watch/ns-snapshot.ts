/**
 * A snapshot of the namespaces of a watch with their resources, page by page.
 *
 * The snapshot iterates over ids, which survive a rename or a move. Namespaces that are created in the
 * meantime are sent as changes.
 *
 * @module
 */

import type { NsSnapshotEvent } from '@rollcall/protocol'
import type { Catalog, Namespace, Resource } from '../../../operations/index.ts'
import { presentNamespace, presentResource } from '../resources/present-resources.ts'
import { PagedSnapshot, type SnapshotStep } from './paged-snapshot.ts'
import { frame } from '../../../http/event-stream.ts'
import { withRevision } from './frames.ts'
import type { PathSet } from './path-set.ts'
import type { Turns } from './turns.ts'
import { STEP_MAX_BYTES, STEP_MAX_ENTRIES, type PagedTopic } from './topic.ts'

/**
 * How many resources are read at once. Resources may be long, and the result of a read cannot be
 * split between pages.
 */
const ROWS_AT_ONCE = 64

export interface NsSnapshotOptions {
  readonly catalog: Catalog
  readonly paths: PathSet
  readonly turns: Turns
}

/** The namespace whose resources are being sent. */
interface Current {
  readonly id: string
  /** The remaining types. The first may be partly sent. */
  types: readonly string[]
  /** Where the list of the first type continues, and the path of the namespace at that time. */
  after: { readonly place: string; readonly path: string } | undefined
}

export class NsSnapshot extends PagedSnapshot {
  readonly #catalog: Catalog
  readonly #paths: PathSet
  /** The namespaces of the current path; undefined before its first page. */
  #ids: Iterator<string> | undefined
  #current: Current | undefined

  constructor(topic: PagedTopic, { catalog, paths, turns }: NsSnapshotOptions) {
    super(topic, turns, paths.paths)
    this.#catalog = catalog
    this.#paths = paths
  }

  protected read(path: string): SnapshotStep {
    const page = new SnapshotPage(path, this.#catalog.status().viewRevision)
    this.#ids ??= this.#idsBelow(path)
    while (!page.isFull && this.#fill(page, this.#ids));
    const { revision, more } = page.event
    if (!more) this.#ids = undefined
    return { frame: withRevision([frame('ns-snapshot', page.event)], revision, 0), more }
  }

  #idsBelow(path: string): Iterator<string> {
    const { namespaces } = this.#catalog
    if (!namespaces.find(path)) return [][Symbol.iterator]()
    return Array.from(namespaces.below(path), ({ id }) => id)[Symbol.iterator]()
  }

  /** Adds one namespace, or one list of resources, to a page. Returns false after the last. */
  #fill(page: SnapshotPage, ids: Iterator<string>): boolean {
    const current = this.#current
    const namespace = current && this.#find(current.id)
    const [type] = current?.types ?? []
    if (current && namespace && type !== undefined) {
      this.#fillRows(page, { current, namespace, type })
      return true
    }
    const next = ids.next()
    this.#current = undefined
    if (next.done === true) {
      page.event.more = false
      return false
    }
    const id = next.value
    const begun = this.#find(id)
    if (!begun) return true
    page.add(begun)
    const { resources } = this.#catalog.namespaces.tree(begun.path, 0)
    this.#current = { id, types: [...resources.keys()].sort(), after: undefined }
    return true
  }

  #fillRows(
    page: SnapshotPage,
    { current, namespace, type }: { current: Current; namespace: Namespace; type: string },
  ): void {
    const { path, kind } = namespace
    const template = kind === 'inner'
    // A position in the list depends on the path, so the list starts again after a move.
    const after = current.after?.path === path ? current.after.place : undefined
    const query = { type, ns: path, template, after, limit: page.free }
    const found = this.#catalog.resources.list(query)
    page.addRows(found.resources, template)
    if (found.next === undefined) current.types = current.types.slice(1)
    current.after = found.next === undefined ? undefined : { place: found.next, path }
  }

  /** Returns a namespace if it is still at or below a watched path. */
  #find(id: string): Namespace | undefined {
    const namespace = this.#catalog.namespaces.byId(id)
    return namespace && this.#paths.has(namespace.path) ? namespace : undefined
  }
}

class SnapshotPage {
  readonly event: NsSnapshotEvent
  #entries = 0
  #bytes = 0

  constructor(path: string, revision: number) {
    this.event = { revision, path, namespaces: [], resources: [], templates: [], more: true }
  }

  /** The number of resources to read next. */
  get free(): number {
    return Math.min(Math.max(STEP_MAX_ENTRIES - this.#entries, 1), ROWS_AT_ONCE)
  }

  get isFull(): boolean {
    return this.#entries >= STEP_MAX_ENTRIES || this.#bytes >= STEP_MAX_BYTES
  }

  add(namespace: Namespace): void {
    this.event.namespaces.push(presentNamespace(namespace))
    this.#entries += 1
    this.#bytes += namespace.path.length + namespace.comment.length
  }

  addRows(rows: readonly Resource[], template: boolean): void {
    const list = template ? this.event.templates : this.event.resources
    for (const row of rows) {
      list.push(presentResource(row))
      this.#entries += 1
      this.#bytes += sizeOf(row)
    }
  }
}

function sizeOf({ ns, properties }: Resource): number {
  let size = ns.length
  for (const [name, value] of Object.entries(properties)) size += name.length + value.length
  return size
}
