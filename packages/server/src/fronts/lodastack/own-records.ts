/**
 * Groups, users and dashboards are stored as resources of the namespace that they belong to. So the
 * namespace's rights apply to them, and they are renamed and deleted with it. An inner namespace
 * stores them as templates that are not copied. `docs/adr/0030-records-of-lodastack.md` has the
 * reasons.
 *
 * @module
 */

import { createHash } from 'node:crypto'
import { hasCode } from '@rollcall/protocol'
import type {
  Catalog,
  Operations,
  Properties,
  Resource,
  ResourcePlace,
  Resources,
} from '../../operations/index.ts'

const PAGE = 1_000
/**
 * The most attempts at a write. Concurrent writes to one list conflict, and only one of them
 * succeeds in each attempt.
 */
const ATTEMPTS = 32

export type May = 'read' | 'write'
type Wanted = Pick<ResourcePlace, 'type' | 'ns'> & { readonly may: May }

/** The records of one type in one namespace. */
export class OwnRecords {
  readonly place: ResourcePlace
  readonly #catalog: Catalog
  readonly #nsId: string

  /**
   * Throws unless the caller has the right, since listing would otherwise omit the records
   * silently.
   */
  constructor({ catalog, demand }: Operations, { type, ns, may }: Wanted) {
    const operation = may === 'read' ? 'catalog.resources.list' : 'catalog.resources.batch'
    demand(operation, [{ area: 'namespaces', may, name: ns }])
    const { id, kind } = catalog.namespaces.get(ns)
    this.#catalog = catalog
    this.#nsId = id
    this.place = { type, ns, template: kind === 'inner' }
  }

  all(): readonly Resource[] {
    return [...rowsAt(this.#catalog.resources, this.place)]
  }

  named(name: string): Resource | undefined {
    return this.all().find(({ properties }) => properties['name'] === name)
  }

  /**
   * Adds a record. Its id is derived from the name, so if two calls race, one rejects with
   * `already_exists`.
   */
  async add(name: string, properties: Properties): Promise<void> {
    const id = createHash('md5').update(`${this.#nsId}/${name}`).digest('hex')
    await this.#catalog.resources.add(this.place, { id, properties: { name, ...properties } })
  }

  /**
   * Merges properties into a record. If the record does not exist, it is created with `first` plus
   * these properties.
   */
  put(name: string, properties: Properties, first: Properties = {}): Promise<void> {
    return repeatOnConflict(async () => {
      const known = this.named(name)
      if (known) await this.#catalog.resources.merge({ ...this.place, id: known.id }, properties)
      else await this.add(name, { ...first, ...properties })
    })
  }

  async delete({ id }: Resource): Promise<void> {
    await this.#catalog.resources.delete({ ...this.place, id })
  }
}

/** Yields the readable records of a type in the whole tree. */
export function* everyRecord(
  catalog: Catalog,
  type: string,
): Iterable<Resource & { readonly template: boolean }> {
  const inner = [...catalog.namespaces.below('')].filter(({ kind }) => kind === 'inner')
  const places = [
    { type, ns: '', template: false },
    ...inner.map(({ path }) => ({ type, ns: path, template: true })),
  ]
  for (const place of places) {
    for (const row of rowsAt(catalog.resources, place)) yield { ...row, template: place.template }
  }
}

/**
 * Retries a read-modify-write for as long as it conflicts with another write, up to `ATTEMPTS`
 * times.
 */
export async function repeatOnConflict(attempt: () => Promise<void>): Promise<void> {
  for (let left = ATTEMPTS; left > 1; left -= 1) {
    try {
      await attempt()
      return
    } catch (error) {
      if (!hasCode(error, 'revision_conflict') && !hasCode(error, 'already_exists')) throw error
    }
  }
  await attempt()
}

/** Returns the resources of a place. It reads the first page at once, and the others as they are needed. */
export function rowsAt(resources: Resources, place: ResourcePlace): Iterable<Resource> {
  function* from(page: ReturnType<Resources['list']>): Iterable<Resource> {
    yield* page.resources
    while (page.next !== undefined) {
      page = resources.list({ ...place, after: page.next, limit: PAGE })
      yield* page.resources
    }
  }
  return from(resources.list({ ...place, limit: PAGE }))
}
