import fc from 'fast-check'
import { expect, test } from 'vitest'
import { listIn } from './read-objects.ts'
import { readSimpleItems } from './simple-yaml.ts'
import { parseDocuments, parseYamlValues } from './yaml-values.ts'

const common = fc.constantFrom('x', '07', '', '~', 'a b', '"a\\n"', "'it''s'", 'a:b', 'a#b', 'ü')
const rare = fc.constantFrom(
  'a #b',
  'a: b',
  '"a',
  'a"',
  '[a',
  'a]',
  '|',
  '|+',
  '&a x',
  '*a',
  '-',
  'a ',
  '\ta',
  '# a',
)
const line = fc
  .tuple(
    fc.constantFrom('- ', '- ', '- ', '  ', '  ', '  ', '    ', '   ', '', '-  ', '# ', '\n  '),
    fc.constantFrom('- ', '- ', 'a: ', 'b: ', 'c d: ', '"e": ', 'null: ', '7: ', 'f:', ''),
    fc.oneof({ arbitrary: common, weight: 4 }, rare),
  )
  .map((parts) => parts.join(''))

function outcome(parse: typeof parseDocuments, text: string): unknown {
  try {
    return parse(text, 'It').map((document) => listIn(document) ?? document)
  } catch {
    return 'refused'
  }
}

test('reads what the library reads, and refuses what it refuses', () => {
  const head = fc.constantFrom('', '---\n', 'all:\n')
  fc.assert(
    fc.property(head, fc.array(line, { maxLength: 4 }), (start, lines) => {
      const text = `${start}- z:\n${lines.join('\n')}\n`
      expect(outcome(parseYamlValues, text)).toEqual(outcome(parseDocuments, text))
    }),
    { numRuns: 1_500 },
  )
})

test('leaves only the other items to the library', () => {
  expect(readSimpleItems('- a:\n    b: 1\n- a: [1]\n- a: "2"\n')).toEqual({
    values: [{ a: { b: '1' } }, undefined, { a: '2' }],
    rest: '- \n\n- a: [1]\n- \n',
  })
})
