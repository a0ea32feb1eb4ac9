import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { expect, test } from 'vitest'
import { temporaryFolder } from '../testing/index.ts'
import { StackMapper } from './stack-mapper.ts'

/** Line 2 has mappings at the columns 1 and 5, and line 3 has one at column 3. */
const MAP = { sources: ['../../src/a.ts', '../src/b.ts'], mappings: ';AAgBE,ICDD;EDEI' }

async function setUp(startedAtMs = Infinity) {
  const folder = await temporaryFolder()
  const url = pathToFileURL(`${folder.path}/`)
  writeFileSync(join(folder.path, 'main.js.map'), JSON.stringify(MAP))
  const errorAt = (location: string, prefix = url.href) =>
    Object.assign(new Error('x'), { stack: `Error: x\n    at f (${prefix}${location})` })
  const mapper = new StackMapper(url, startedAtMs)
  return {
    path: folder.path,
    errorAt,
    mapper,
    [Symbol.asyncDispose]: () => folder[Symbol.asyncDispose](),
  }
}

test.for([
  ['main.js:2:4', 'src/a.ts:17:3'],
  ['main.js:2:5', 'src/b.ts:16:2'],
  ['main.js:3:90', 'src/a.ts:18:6'],
] as const)('%s becomes %s, as a URL and as a path', async ([location, source]) => {
  await using t = await setUp()
  for (const error of [t.errorAt(location), t.errorAt(location, `${t.path}/`)])
    expect(t.mapper.map(error).stack).toBe(`Error: x\n    at f (${source})`)
})

test.for(['main.js:1:1', 'main.js:3:2', 'main.js:40:1', 'other.js:2:4', '../main.js:2:4'])(
  '%s has no source, and stays',
  async (location) => {
    await using t = await setUp()
    expect(t.mapper.map(t.errorAt(location)).stack).toBe(t.errorAt(location).stack)
  },
)

test('ignores a source map that is newer than the process', async () => {
  await using t = await setUp(0)
  expect(t.mapper.map(t.errorAt('main.js:2:4')).stack).toContain('main.js:2:4')
})

test('maps nested and circular causes', async () => {
  await using t = await setUp()
  const inner = t.errorAt('main.js:2:4')
  inner.cause = new Error('outer', { cause: new AggregateError([null, inner], 'all') })
  t.mapper.map(inner.cause)
  expect(inner.stack).toContain('src/a.ts')
})

test('looks up each location once, and only a limited number', async () => {
  await using t = await setUp()
  const stackAt = (column: number) => t.mapper.map(t.errorAt(`main.js:2:${column}`)).stack
  for (let column = 1; column <= 500; column += 1) stackAt(column)
  expect(stackAt(501)).toContain('main.js')
  rmSync(join(t.path, 'main.js.map'))
  expect(stackAt(500)).toContain('src/b.ts')
})

test('maps all frames of a text, in any order and from several files', async () => {
  await using t = await setUp()
  writeFileSync(join(t.path, 'b.cjs.map'), JSON.stringify({ sources: ['$&.ts'], mappings: 'AAAA' }))
  const textOf = (...locations: string[]) =>
    `Failed: Error: x\n${locations.map((location) => `    at ${location} {`).join('\n')}\n}`
  const bundled = ['main.js:3:3', 'b.cjs:1:9', 'main.js:2:5', 'main.js:2:1']
  expect(
    t.mapper.mapText(textOf(...bundled.map((one) => `${t.path}/${one}`), 'node:net:1:2')),
  ).toBe(textOf('src/a.ts:18:6', '$&.ts:1:1', 'src/b.ts:16:2', 'src/a.ts:17:3', 'node:net:1:2'))
})

test('frames of other code do not count against the limit, and a known one needs no map', async () => {
  await using t = await setUp()
  const foreign = Array.from({ length: 600 }, (_, at) => `    at node:net:${at}:1`).join('\n')
  const own = `    at ${t.path}/main.js:2:4`
  expect(t.mapper.mapText(`${foreign}\n${own}`)).toBe(`${foreign}\n    at src/a.ts:17:3`)
  rmSync(join(t.path, 'main.js.map'))
  expect(t.mapper.mapText(own)).toBe('    at src/a.ts:17:3')
  expect(t.mapper.mapText('no frame')).toBe('no frame')
})
