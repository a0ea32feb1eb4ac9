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
  ['configuratio', 'A configuration'],
  ['deploymen', 'A deployment'],
  ['--is', 'Add --is'],
  ['注册中心', 'A 微服务注册中心与配置'],
] as const)('"%s" finds only "%s"', async ([query, text]) => {
  const hits = await search([entry('The HTTP level is warn'), entry(text)], query)

  expect(hits.map((hit) => hit.text)).toEqual([text])
})

test.for(['quotazzzzzz', 'quotzzzz'])('"%s" is too far from a word', async (query) => {
  expect(await search([entry('A quota')], query)).toEqual([])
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

test.for<readonly [string, Partial<SearchEntry>]>([
  ['heading', { heading: 'Quota limits' }],
  ['first cell', { row: 'r', label: 'Quota limits' }],
  ['page', { page: 'Quota limits' }],
  ['links', { links: 'Quota limits' }],
])('a word in the %s counts more than in the text', async ([, more]) => {
  const hits = await search([entry('Quota limits'), entry('Other words', more)], 'quota')

  expect(hits.map(({ text }) => text)).toEqual(['Other words', 'Quota limits'])
})

test('a row is not found by the heading above it', async () => {
  expect(await search([entry('Other words', { heading: 'Quota', row: 'r' })], 'quota')).toEqual([])
})

test.for<readonly [string, Partial<SearchEntry>]>([
  [' rollcall drain ', { heading: 'drain' }],
  ['--hold 4h', { row: 'r', label: '--hold TIME', names: ['-h', '--hold TIME'] }],
  ['Drain_Hold', { row: 'r', names: ['drainHold'] }],
])('"%s" leads to its definition before a guide that mentions it', async ([query, more]) => {
  const guide = entry('Use drain --hold 4h', { heading: 'Drain and hold' })
  const definition = entry('drain hold', { file: 'docs/reference/dns.html', ...more })

  expect((await search([guide, definition], query))[0]?.file).toBe(definition.file)
})

test('only the last word of a query may be incomplete, and needs three letters', async () => {
  const entries = [entry('A quota'), entry('A lease')]
  const textsOf = async (query: string) => (await search(entries, query)).map(({ text }) => text)

  expect(await textsOf('quo lea')).toEqual(['A lease'])
  expect(await textsOf('quota le')).toEqual(['A quota'])
})
