/**
 * The manual is complete, and describes today's product. `scripts/advice/` checks its links.
 *
 * @module
 */

import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { isPlace } from '../advice/testing/names.ts'
import { anchorsIn, INDEX, partsIn } from './markdown.mjs'
import { oldPages } from './old-places.mjs'
import { manualFiles } from './write-manual.mjs'

const read = (file: string) => readFileSync(join(ROOT, file), 'utf8')
const pages = manualFiles().filter((file) => file.endsWith('.md'))

test('the index lists every page', () => {
  const listed = partsIn(read(INDEX)).flatMap((part) => part.pages.map(({ file }) => file))
  const expected = pages.filter((file) => /^docs\/(?!adr\/|README)/.test(file))
  expect(expected.filter((file) => !listed.includes(file))).toEqual([])
})

test('only the pages on upgrading speak of earlier releases', () => {
  const { version } = JSON.parse(read('package.json')) as { version: string }
  const namesRelease = (file: string) =>
    read(file)
      .match(/(?<![\w.])0\.\d+\.0(?!\.?\d)/g)
      ?.some((name) => name !== version && name !== '0.0.0')
  const guides = pages.filter((file) => /^docs\/(start|use|operate|reference)\//.test(file))
  expect(guides.filter(namesRelease)).toEqual([
    'docs/operate/upgrading.md',
    'docs/reference/earlier-releases.md',
  ])
})

test('the changelog has no entry twice', () => {
  const starts: string[] =
    read('CHANGELOG.md')
      .split('\n## ')[1]
      ?.match(/^- .{40}/gm) ?? []
  expect(starts.length).toBeGreaterThan(0)
  expect(starts.filter((start, at) => starts.indexOf(start) !== at)).toEqual([])
})

test('each page that has moved leads to places that exist, and hides no page', () => {
  const old = oldPages()
  const places = old.flatMap(({ successor, anchors }) => [
    successor,
    ...anchors.map(([, place]) => place),
  ])
  expect(places).toContain('docs/operate/recovery.md#when-a-majority-is-lost')
  expect(places.filter((place) => !isPlace(place))).toEqual([])
  expect(old.filter(({ file }) => existsSync(join(ROOT, file)))).toEqual([])
})

test('a comment in a block of code is no heading', () => {
  expect(anchorsIn('# A `--join`\n```sh\n# comment\n```\n## 2. Next?')).toEqual([
    'a---join',
    '2-next',
  ])
})

test('different trial nodes share no port and no data folder, since readers keep them running', () => {
  // The reference of the commands has unrelated examples of each option.
  const followed = pages.filter((file) => !/^CHANGELOG|reference\/commands/.test(file))
  const nodes = new Set(
    followed.flatMap((file) => read(file).match(/\b(?:rollcall server|raftd) -[^`\n]*/g) ?? []),
  )
  const owned = /(?<=-(?:http|raft|haddr|raddr) )127\.0\.0\.1:[1-9]\d*|(?<= )\.\/\S+/g
  const used = [...nodes].flatMap((command) => command.match(owned) ?? [])
  expect(used).toEqual(expect.arrayContaining(['./n1', '127.0.0.1:8101']))
  expect(used.filter((one, at) => used.indexOf(one) !== at)).toEqual([])
})

test('no page names a job by its number, which depends on the earlier jobs of the terminal', () => {
  expect(pages.filter((file) => /\b(?:kill|wait|fg) (?:-\w+ )?%\d/.test(read(file)))).toEqual([])
})
