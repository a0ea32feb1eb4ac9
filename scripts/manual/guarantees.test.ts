import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'

const FOLDER = join(import.meta.dirname, '../../docs/internals')
const read = (path: string) => readFileSync(join(FOLDER, path), 'utf8')

function namesTests(row: string): boolean {
  const links = [...row.matchAll(/\[([^\]]+)\]\(([^)]+\.tsx?)\)/g)]
  return links.length > 0 && links.every(([, title = '', file = '']) => read(file).includes(title))
}

test('each inherited guarantee names a test that exists', () => {
  const rows = read('guarantees.md').match(/^\| (?!guarantee |--- ).+/gm) ?? []
  expect(rows.length).toBeGreaterThan(50)
  expect(rows.filter((row) => !namesTests(row))).toEqual([])
})
