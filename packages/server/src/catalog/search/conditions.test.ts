import { expect, test } from 'vitest'
import { setUpApp } from '../../testing/index.ts'
import type { SearchCondition } from './resource-search.ts'

const ROWS = Array.from({ length: 900 }, (_, at) => ({
  name: `host-${at}`,
  os: at % 2 === 0 ? 'linux' : 'bsd',
  rack: `r${at % 45}`,
}))
type Row = (typeof ROWS)[number]

const CONDITIONS: readonly [SearchCondition, (row: Row) => boolean][] = [
  [{ key: 'os', value: 'linux', mode: 'exact' }, ({ os }) => os === 'linux'],
  [{ key: 'os', value: 'li', mode: 'prefix' }, ({ os }) => os === 'linux'],
  [{ key: 'rack', value: 'r7', mode: 'exact' }, ({ rack }) => rack === 'r7'],
  [{ value: 'host-1', mode: 'prefix' }, ({ name }) => name.startsWith('host-1')],
  [{ key: 'name', value: '2', mode: 'contains' }, ({ name }) => name.includes('2')],
  [{ key: 'rack', value: '[27]$', mode: 'regex' }, ({ rack }) => /[27]$/.test(rack)],
  [{ key: 'none', value: '', mode: 'prefix' }, () => false],
]

test('returns each row that fulfils all conditions once, and starts with the rarest', async () => {
  await using t = await setUpApp()
  const { resources, search } = t.catalog.catalog
  await resources.batch(
    'host',
    ROWS.map((properties) => ({ add: { ns: 'pool', properties } })),
  )
  for (const [first, isFirst] of CONDITIONS) {
    for (const [second, isSecond] of CONDITIONS) {
      const names: unknown[] = []
      let after: string | undefined
      do {
        const page = await search({ ns: '', ...first, and: [second], limit: 70, after })
        names.push(...page.hits.map(({ properties }) => properties['name']))
        after = page.next
      } while (after !== undefined)
      const expected = ROWS.filter(isFirst)
        .filter(isSecond)
        .map(({ name }) => name)
      expect([names.length, new Set(names)]).toEqual([expected.length, new Set(expected)])
    }
  }
  const [wide, ...and] = CONDITIONS.slice(0, 3).map(([condition]) => condition)
  const { scanned } = await search({ ns: '', ...(wide as SearchCondition), and, limit: 100 })
  // The rack has 20 rows.
  expect(scanned).toBeLessThanOrEqual(3 * 20)
})
