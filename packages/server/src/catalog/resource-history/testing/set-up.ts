import { randomBytes } from 'node:crypto'
import { editText, type ResourceChange } from '@rollcall/protocol'
import { setUpCatalog, type CatalogSetUp } from '../../../testing/catalog/catalog-harness.ts'
import type { Properties } from '../../resources/resource-record.ts'
import type { ChangeAuthor } from '../recorder.ts'
import type { HistoryQuery } from '../resource-history.ts'

export const type = 'machine'

/** Returns a text that does not compress to less than three quarters. */
export const noise = (length: number): string =>
  randomBytes(length).toString('base64').slice(0, length)

/** A catalog with the leaves `a` and `b`. */
export async function setUp(options: CatalogSetUp = {}) {
  const t = await setUpCatalog(options)
  const { catalog, clock, engine } = t
  const { resources, resourceHistory: history } = catalog
  for (const name of ['a', 'b']) await catalog.namespaces.create('', { name, kind: 'leaf' })
  const list = async (query: Partial<HistoryQuery> = {}): Promise<readonly ResourceChange[]> =>
    (await history.list({ limit: 100, ...query })).changes
  return {
    ...t,
    resources,
    history,
    list,
    /** Adds a machine whose id is its hostname with the prefix `id-`. */
    async add(
      hostname: string,
      properties: Properties = {},
      more: ChangeAuthor & { ns?: string } = {},
    ) {
      const { ns = 'a', ...author } = more
      const resource = { id: `id-${hostname}`, properties: { hostname, ...properties } }
      await resources.add({ type, ns }, resource, author)
      await clock.advance(1)
    },
    /** Returns a phrase for each listed edit, newest change first. */
    texts: async (query: Partial<HistoryQuery> = {}): Promise<string[]> =>
      (await list(query)).flatMap(({ edits }) => edits.map((edit) => editText(edit))),
    storedKeys: async (): Promise<string[]> =>
      (await engine.range({ prefix: 'j/', limit: 10_000 })).entries.map(({ key }) => key),
  }
}
