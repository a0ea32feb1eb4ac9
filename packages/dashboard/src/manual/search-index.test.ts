import { expect, test } from 'vitest'
import { SearchIndex, type SearchEntry } from './search-index.ts'

const entry = (text: string, more: Partial<SearchEntry> = {}): SearchEntry => ({
  file: 'docs/use/dns.html',
  page: 'Page',
  section: text,
  heading: 'Heading',
  text,
  ...more,
})
const search = async (entries: SearchEntry[], query: string) =>
  (await SearchIndex.of(entries)).search(query)

test('of equal sections, a guide comes first, then the reference, the README and an ADR', async () => {
  const files = [
    'docs/adr/0074-one-list-of-changes.html',
    'README.html',
    'docs/reference/dns.html',
    'docs/use/dns.html',
  ]
  const hits = await search(
    files.map((file) => entry('Drains last.', { file })),
    'draining',
  )

  expect(hits.map(({ file }) => file)).toEqual(files.toReversed())
})

test.for([
  ['https', 'Turn on TLS'],
  ['permissions', 'Give rights'],
  ['instancesMax', 'Raise limits.instancesMax'],
  ['instances-max', 'Raise instancesMax'],
  ['{"level":"warn","msg":"lost a peer"}', 'A lost peer'],
  ['the quo', 'A quota'],
  ['qouta quoat quotta', 'A quota'],
] as const)('"%s" finds only "%s"', async ([query, text]) => {
  const hits = await search([entry('The HTTP level is warn'), entry(text)], query)

  expect(hits.map((hit) => hit.text)).toEqual([text])
})

test('lists ten sections, each once', async () => {
  const entries = Array.from({ length: 30 }, (_, at) => entry('drain', { section: `s${at >> 1}` }))
  const sections = (await search(entries, 'drain')).map(({ section }) => section)

  expect([sections.length, new Set(sections).size]).toEqual([10, 10])
})

test('an excerpt starts at the sentence with the words, and ends between words', async () => {
  const [hit] = await search(
    [entry(`Nothing here. The quota is full${' again'.repeat(50)}.`)],
    'full quo',
  )

  expect(hit?.excerpt).toMatch(/^The quota is full(?: again){30} …$/)
})
