import { expect, test } from 'vitest'
import { inPieces } from '../../testing/catalog/backup-files.ts'
import { setUp } from './testing/set-up.ts'

test('restores more rows, bytes and namespaces than one commit takes', async () => {
  await using t = await setUp()
  for (let at = 0; at < 100; at += 1)
    await t.namespaces.create('shop', { name: `n${at}`, kind: 'leaf' })
  for (let at = 0; at < 100; at += 1) {
    const add = { ns: `shop/n${at}`, properties: { text: 'x'.repeat(300) } }
    await t.resources.batch(
      'note',
      Array.from({ length: 45 }, () => ({ add })),
    )
  }
  const file = await t.backup()
  await t.restore('shop')
  expect([...t.namespaces.below('shop')]).toHaveLength(3)
  const { subtree } = await t.catalog.catalog.subtrees.restore(inPieces(file, 65_536), {
    ns: 'shop',
  })
  expect([subtree.counts.added, subtree.changes.length]).toEqual([4_700, 1_000])
  expect(await t.restore('shop', { file })).toEqual([])
})
