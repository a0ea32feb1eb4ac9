import { expect, test } from 'vitest'
import { withPresentDrains } from './kept-drains.ts'

const entriesOf = (keys: readonly string[]) =>
  keys.map((key) => ({ key, value: new Uint8Array(), lease: 0 }))

test.each([
  { pages: [], keys: 'w/now/' },
  { pages: [['k/a'], []], keys: 'k/a w/now/' },
  { pages: [['k/a', 'w/old/'], ['w/older/', 'y/a'], ['y/b']], keys: 'k/a w/now/ y/a y/b' },
])('the present drains replace those of $pages, in the order of the keys', async (row) => {
  async function* pages() {
    for (const page of row.pages) yield await Promise.resolve(entriesOf(page))
  }
  const keys = []
  for await (const page of withPresentDrains(pages(), entriesOf(['w/now/'])))
    keys.push(...page.map(({ key }) => key))

  expect(keys.join(' ')).toBe(row.keys)
})
