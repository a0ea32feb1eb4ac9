import { expect, test } from 'vitest'
import { isOfTheSystem, layoutOf, rootOf } from './layout.ts'

test.each([
  [['SHOP/a', 'SHOP/b'], ''],
  [['SHOP/a', 'SHOP/b', 'SHOP/old/a'], ''],
  [['out/prod/SHOP/a', 'out/prod/MAIL/a'], 'out/prod/'],
  [['README', 'prod/.metadata.yml', 'prod/SHOP/a'], 'prod/'],
  [['old/.meta.yml', '.meta.yml'], ''],
])('the groups of the archive %j are in the folder %j', (paths, root) => {
  expect(rootOf(paths, 'export.zip')).toBe(root)
})

test('refuses to guess between two exports, or between a group and a wrapping folder', () => {
  expect(() => rootOf(['prod/.meta.yml', 'test/.meta.yml'], 'export.zip')).toThrow(
    'several exports',
  )
  expect(() => rootOf(['x/a', 'x/y/b'], 'export.zip')).toThrow('whether "x/" is a group')
})

test('without a list, only the files directly in a group below the root are configurations', () => {
  const others = ['prod/README', 'prod/SHOP/old/a', 'test/SHOP/a']

  const { configurations, skipped } = layoutOf(
    ['prod/.meta.yml', 'prod/SHOP/a', ...others],
    'prod/',
    undefined,
  )

  expect([...configurations]).toEqual([['prod/SHOP/a', { group: 'SHOP', dataId: 'a' }]])
  expect(skipped.map(({ path }) => path)).toEqual(others)
})

test('reports files that the list lacks, and list entries without a file', () => {
  expect(layoutOf(['SHOP/a'], '', [{ group: 'MAIL', dataId: 'a' }]).skipped).toEqual([
    { path: 'SHOP/a', reason: '.metadata.yml does not list it' },
    { path: 'MAIL/a', reason: '.metadata.yml lists it, but it has no file' },
  ])
})

test('a file keeps its listed name and type if macOS has decomposed an accent', () => {
  const listed = { group: 'SHOP', dataId: 'café', type: 'yaml' }
  const path = 'SHOP/café'.normalize('NFD')

  expect(layoutOf([path], '', [listed])).toEqual({
    configurations: new Map([[path, listed]]),
    skipped: [],
  })
})

test('recognizes the files of operating systems and tools by their whole names', () => {
  const added = ['__MACOSX/SHOP/a', 'SHOP/._a', 'SHOP/.DS_Store', '.git/config']

  expect(
    [...added, 'SHOP/.env', 'shop.git/a', 'SHOP/my-desktop.ini'].filter(isOfTheSystem),
  ).toEqual(added)
})
