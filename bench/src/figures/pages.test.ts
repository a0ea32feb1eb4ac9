import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { renderFigures } from './pages.ts'
import { readResults } from './results.ts'
import { TABLES } from './tables.ts'

const read = (file: string) => readFileSync(join(ROOT, file), 'utf8')
const results = readResults()

test('the manual has the figures of the results file; "npm run docs" updates it', () => {
  for (const [file, content] of renderFigures(results, read)) expect(read(file)).toBe(content)
})

test('each table and each figure stands once', () => {
  const pages = [...renderFigures(results, read).values()].join('')
  const cells = Object.values(TABLES)
    .flatMap(({ rows }) => rows.flatMap(([, ...sources]) => sources))
    .map((source) => JSON.stringify(source))

  expect(pages.match(/(?<=<!-- figures: )\S+/g)?.toSorted()).toEqual(
    ['machine', 'ratios', ...Object.keys(TABLES)].toSorted(),
  )
  expect(cells).toEqual([...new Set(cells)])
})

test('replaces only the text between the markers', () => {
  const page = 'Before\n<!-- figures: machine -->\nold\n<!-- end of figures -->\nAfter'

  expect(renderFigures(results, () => page).get('README.md')).toMatch(
    /^Before\n<!.*>\n\nMeasured on .* Node 26\..*\n\n<!.*>\nAfter$/,
  )
  expect(() => renderFigures(results, () => page.replace('machine', 'typo'))).toThrow('"typo"')
})
