import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'

const ROOT = join(import.meta.dirname, '../..')
const page = readFileSync(join(ROOT, 'docs/internals/safeguards.md'), 'utf8')

/** The test files, each with the parts of titles that the page quotes. */
const REFERENCE = /`([\w./-]+\.test\.ts)`: ((?:"[^"]+"(?:, )?)+)/g

test('each safeguard names a test', () => {
  const rows = page.split('\n').filter((line) => line.split(' | ').length === 4)
  const safeguards = rows.filter((row) => !/^\| (?:safeguard|---) \|/.test(row))
  expect(safeguards.length).toBeGreaterThan(40)
  expect(safeguards.filter((row) => row.match(REFERENCE) === null)).toEqual([])
})

test('each test that the list of safeguards names exists', () => {
  const missing = [...page.matchAll(REFERENCE)].flatMap(([, file = '', quoted = '']) => {
    const path = join(ROOT, 'packages/server/src', file)
    const text = existsSync(path) ? readFileSync(path, 'utf8') : ''
    const titles = quoted.slice(1, -1).split('", "')
    return titles.filter((title) => !text.includes(title)).map((title) => `${file}: ${title}`)
  })
  expect(missing).toEqual([])
})
