/**
 * A tree of namespaces and its backup, for the tests that restore a subtree.
 *
 * @module
 */

import { gathered, inPieces } from '../../../testing/catalog/backup-files.ts'
import { setUpApp } from '../../../testing/index.ts'

const TYPES = ['machine', 'rack', 'alarm']
export const RACK = { primaryKey: 'name', schema: { required: ['row'] } }

export async function setUp(options: Parameters<typeof setUpApp>[0] = {}) {
  const t = await setUpApp(options)
  const { namespaces, resources, types, backups, subtrees } = t.catalog.catalog
  const add = (ns: string, type: string, properties: Record<string, string>) =>
    resources.add({ ns, type }, { id: Object.values(properties).join('.'), properties })
  await namespaces.create('', { name: 'other', kind: 'leaf' })
  await namespaces.create('', { name: 'shop', kind: 'inner', comment: 'online' })
  await resources.add(
    { ns: 'shop', type: 'alarm', template: true },
    { properties: { name: 'cpu' } },
  )
  await namespaces.create('shop', { name: 'db', kind: 'leaf', match: '^db-' })
  await namespaces.create('shop', { name: 'web', kind: 'leaf' })
  await types.put('rack', RACK)
  await add('shop/db', 'rack', { name: 'r1', row: '7' })
  for (const ns of ['shop/db', 'other']) await add(ns, 'machine', { hostname: 'both' })
  await add('shop/db', 'machine', { hostname: 'db-1' })
  const backup = async () => {
    await using file = await backups.open()
    return await gathered(file.chunks)
  }
  const saved = await backup()
  const rows = (ns: string, type: string, template = false) =>
    resources.list({ ns, type, template, limit: 1_000 }).resources
  /** Without revisions. */
  const state = (ns: string) => [
    [...namespaces.below(ns)].map((one) => ({ ...one, revision: 0 })),
    TYPES.flatMap((type) => [...rows(ns, type), ...rows(ns, type, true)]).map((one) => ({
      ...one,
      revision: 0,
    })),
  ]
  const restore = async (ns: string, { isDryRun = false, file = saved } = {}) => {
    const { subtree } = await subtrees.restore(inPieces(file, 65_536), { ns, isDryRun })
    return subtree.changes.map(({ action, ns, type, key, detail }) =>
      [action, ns, type, key, detail].filter(Boolean).join(' '),
    )
  }
  const deleteShop = async () => {
    for (const id of ['both', 'db-1'])
      await resources.delete({ ns: 'shop/db', type: 'machine', id })
    for (const path of ['shop/db', 'shop/web', 'shop']) await namespaces.delete(path)
    await types.delete('rack')
  }
  const revision = () => t.catalog.catalog.status().revision
  return Object.assign(t, {
    namespaces,
    resources,
    types,
    add,
    backup,
    saved,
    rows,
    state,
    restore,
    deleteShop,
    revision,
  })
}
