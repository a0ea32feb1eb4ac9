import { expect, test } from 'vitest'
import { everyMatch, filtersOf, matcher, suggestionsOf } from './filter.ts'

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

test.for([
  [{}, undefined],
  [{ tag: ' ', version: ' ', meta: 'team =x ""' }, undefined],
  [{ version: ' 1.2 beta ' }, { tag: [], metadata: {}, version: '1.2 beta' }],
  [{ tag: 'a,b  c=d' }, { tag: ['a,b', 'c=d'], metadata: {} }],
  [
    { tag: `"a b" rule='Host("x y")' it's` },
    { tag: ['a b', 'rule=Host("x y")', "it's"], metadata: {} },
  ],
  [
    { meta: 'a=b=c empty= owner="Ann Lee"' },
    { tag: [], metadata: { a: 'b=c', empty: '', owner: 'Ann Lee' } },
  ],
] as const)('the fields %j give the filters %j', ([typed, filters]) => {
  expect(filtersOf(typed)).toEqual(filters)
})

test.for(['plain', 'a b', `it's "x"`, '{"a":1}'])('the suggestions for %s select it', (text) => {
  const { tag, version, meta } = suggestionsOf([
    { tags: [text], version: text, metadata: { [text]: text } },
  ])
  expect(filtersOf({ tag: tag.join(), version: version.join(), meta: meta.join() })).toEqual({
    tag: [text],
    version: text,
    metadata: { [text]: text },
  })
})
