import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { licensesOf } from './licenses.mjs'
import { ROOT } from '../processes/run-step.mjs'

const titlesOf = (...files: string[]) => licensesOf(ROOT, files).map((text) => text.split(' ')[0])

test('lists each package once, and nothing for the files of the project', () => {
  const files = ['node_modules/ws/index.js', 'node_modules\\ws\\lib\\sender.js', 'packages/a/b.ts']
  expect(titlesOf(...files)).toEqual(['ws'])
})

test('lists the packages inside a minified file', () => {
  expect(titlesOf('node_modules/glob/dist/commonjs/index.min.js')).toEqual(
    expect.arrayContaining(['glob', 'minimatch', 'brace-expansion']),
  )
})

test('includes the licence of a folder inside a package', () => {
  const [text] = licensesOf(ROOT, ['node_modules/undici/lib/web/fetch/index.js'])
  const inner = readFileSync(`${ROOT}/node_modules/undici/lib/web/fetch/LICENSE`, 'utf8')
  expect(text).toContain(inner.trim())
})
