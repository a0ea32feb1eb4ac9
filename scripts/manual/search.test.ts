/**
 * The search finds the right sections of the real manual. The queries and their sections are
 * model-labelled, by a reader who had the manual but had not seen the search.
 *
 * @module
 */

import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { SearchIndex } from '../../packages/dashboard/src/manual/search-index.ts'
import { render } from './markdown.mjs'
import { searchEntries } from './search-entries.mjs'
import { renderedPages } from './write-manual.mjs'

const QUERIES = JSON.parse(
  readFileSync(new URL('search-queries.json', import.meta.url), 'utf8'),
) as Record<string, string[]>
const manual = await SearchIndex.of(searchEntries(renderedPages()))

const placesOf = (index: SearchIndex, query: string) =>
  index.search(query).map(({ file, section }) => `${file.replace('.html', '.md')}#${section}`)

const entriesOf = (pages: Record<string, string>) =>
  searchEntries(
    Object.entries(pages).map(([file, text]) => ({ file, content: render(text, () => true) })),
  )

test.for(Object.entries(QUERIES))('one of the first three results answers %s', ([query, right]) => {
  expect(placesOf(manual, query).slice(0, 3)).toContainEqual(expect.toBeOneOf(right))
})

test('a question leads to a guide', () => {
  expect(placesOf(manual, 'drain a machine')[0]).toBe('docs/use/services.md#reboot-a-machine')
})

test('a name leads to the row that defines it', async () => {
  const entries = entriesOf({
    'docs/use/a.md': '# Drain\nUse `--hold`, since `--hold` lasts.',
    'docs/reference/a.md': '# A\n| option | use |\n| - | - |\n| `--hold <TIME>` | a & b |',
  })
  const hits = (await SearchIndex.of(entries)).search('--hold 4h')
  expect(hits[0]).toMatchObject({
    row: 'row---hold',
    excerpt: '--hold <TIME>: a & b',
  })
})

test('a misspelt word is found if nothing else is', () => {
  expect(placesOf(manual, 'bakup')[0]).toContain('backup')
})

test('headings with the same text have different anchors', () => {
  const entries = entriesOf({ 'a.md': '# A\n## Keys\none\n## Keys\ntwo' })
  expect(entries.map(({ section, text }) => `${section} ${text}`)).toEqual([
    'a ',
    'keys one',
    'keys-1 two',
  ])
})

test.for(['', 'how do I', '(((', 'zzzzqq'])('"%s" finds nothing', (query) => {
  expect(manual.search(query)).toEqual([])
})
