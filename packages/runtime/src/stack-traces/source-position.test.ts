import { expect, test } from 'vitest'
import { sourcePositionsOf } from './source-position.ts'

const sources = ['a.ts', 'b.ts']

/** Looks up positions of the form `LINE:COLUMN` in one scan. */
function lookUp(mappings: string, ...positions: readonly string[]) {
  const wanted = positions.map((text) => {
    const [line = 0, column = 0] = text.split(':').map(Number)
    return { line, column }
  })
  const found = sourcePositionsOf({ sources, mappings }, wanted)
  return wanted.map((position) => {
    const original = found.get(position)
    return original && `${original.source}:${original.line}:${original.column}`
  })
}

test('a position gets the last mapping that starts at or before its column', () => {
  expect(lookUp('EAAA,ICCE', '1:2', '1:3', '1:6', '1:7', '1:99')).toEqual([
    undefined,
    'a.ts:1:1',
    'a.ts:1:1',
    'b.ts:2:3',
    'b.ts:2:3',
  ])
})

test('a new line restarts the generated column, but not the original position', () => {
  expect(lookUp('ICEE;;ADDC', '3:1', '1:5', '3:1')).toEqual(['a.ts:2:4', 'b.ts:3:3', 'a.ts:2:4'])
})

test('a line without mappings, or after the last one, has no position', () => {
  expect(lookUp('AAAA;;AACA', '2:1', '4:1')).toEqual([undefined, undefined])
})

test('numbers with several digits may be positive or negative', () => {
  // The lines change by +15, +16, +1024 and -16.
  expect(lookUp('AAeA;AAgBA;AAggCA;AAhBA', '1:1', '2:1', '3:1', '4:1')).toEqual([
    'a.ts:16:1',
    'a.ts:32:1',
    'a.ts:1056:1',
    'a.ts:1040:1',
  ])
})

test('a segment without a source only advances the column, and a name is ignored', () => {
  expect(lookUp('E,EACAC', '1:4', '1:5')).toEqual([undefined, 'a.ts:2:1'])
})

test('a look-up of no positions finds nothing', () => {
  expect(sourcePositionsOf({ sources, mappings: 'AAAA' }, []).size).toBe(0)
})
