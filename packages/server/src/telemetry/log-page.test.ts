import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'

const SOURCES = fileURLToPath(new URL('..', import.meta.url))
const FOLLOWED_FILES = new URL('../../../runtime/src/followed-files.ts', import.meta.url)
const PROBER = new URL('../../../checks/src/prober.ts', import.meta.url)
const PAGE = new URL('../../../../docs/reference/log.md', import.meta.url)

test('the node writes every message that docs/reference/log.md explains', () => {
  const sources = readdirSync(SOURCES, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.ts') && !path.endsWith('.test.ts'))
    .map((path) => readFileSync(join(SOURCES, path), 'utf8'))
    .concat(readFileSync(FOLLOWED_FILES, 'utf8'), readFileSync(PROBER, 'utf8'))
    .join('')
  const firstCells = readFileSync(PAGE, 'utf8').match(/^\| `[^|]+/gm) ?? []
  const levels = ['level', 'msg', 'error', 'warn', 'info', 'debug']
  const messages = firstCells
    .flatMap((cell) => Array.from(cell.matchAll(/`([^`]+)`/g), ([, text = '']) => text))
    .filter((text) => !levels.includes(text))
  expect(messages.length).toBeGreaterThan(10)
  expect(messages.filter((message) => !sources.includes(`'${message}'`))).toEqual([])
})
