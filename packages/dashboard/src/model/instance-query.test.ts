import { expect, test } from 'vitest'
import { completionsOf, parseQuery, typedOf, wordsFor } from './instance-query.ts'

test('words with a prefix select instances, and the others are text', () => {
  const exact = 'tag:blue tag:"a b" version:1.4 meta:url=/?a=b meta:owner'
  expect(parseQuery(`10.0.0.1:80 ${exact} down`)).toEqual({
    text: '10.0.0.1:80 down',
    exact,
    filters: { tag: ['blue', 'a b'], version: '1.4', metadata: { url: '/?a=b' } },
    unfinished: 'owner',
  })
})

test.each(['', 'blue', 'tag: version: meta:', 'meta:=a', 'hashtag:a'])(
  '"%s" selects nothing',
  (typed) => {
    expect(parseQuery(typed).filters).toBeUndefined()
  },
)

test.each(['tag:a', 'version:a', 'meta:a='])('"%s" selects instances', (typed) => {
  expect(parseQuery(typed).filters).toBeDefined()
})

test('the parameters of an earlier link become words', () => {
  const params = { tag: 'a "b c"', version: ' 1 rc ', meta: 'owner="Ann Lee"', q: 'down ' }
  expect(typedOf(params)).toBe('tag:a tag:"b c" version:"1 rc" meta:owner="Ann Lee" down ')
  expect([typedOf({}), typedOf({ tag: 'a' })]).toEqual(['', 'tag:a'])
})

test.for(['plain', 'a b', `it's "x"`, '{"a":1}'])('the suggestions for %s select it', (text) => {
  const words = wordsFor([
    { tags: [text], version: text, metadata: { [text]: text } },
    { version: '' },
  ])
  expect(words).toHaveLength(3)
  expect(parseQuery(words.join(' ')).filters).toEqual({
    tag: [text],
    version: text,
    metadata: { [text]: text },
  })
})

test('only a last word with a prefix is completed', () => {
  const known = ['tag:blue', 'tag:black', 'tag:blue', 'tag:red', 'version:1']
  expect(completionsOf('down tag:b', known)).toEqual(['down tag:blue', 'down tag:black'])
  for (const typed of ['', 'ta', 'tag:b ', 'tag:red'])
    expect(completionsOf(typed, known)).toEqual([])
})
