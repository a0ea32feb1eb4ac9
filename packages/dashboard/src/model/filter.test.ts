import { expect, test } from 'vitest'
import { everyMatch, matcher } from './filter.ts'

test.each([
  [4, ['ab', 'az', 'ba', 'ca']],
  [3, ['ab', 'az', 'ba', 'cut']],
])('adds the matches among %i rows to those of the node, each once', async (limit, expected) => {
  const found: string[] = []
  const rows = everyMatch({
    indexed: ['ab', 'az'],
    all: ['ab', 'ba', 'bb', 'ca'],
    matches: matcher<string>('a', (row) => [row]),
    keyOf: String,
    limit,
    onCut: () => found.push('cut'),
  })
  for await (const row of rows) found.push(row)
  expect(found).toEqual(expected)
})
