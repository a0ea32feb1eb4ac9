import { expect, test } from 'vitest'
import { yamlTreeOf, type YamlNode } from './yaml-tree.ts'

/** Writes a node in flow style, and an alias as `*` followed by its target. */
function outline(node: YamlNode): string {
  if (node.kind === 'scalar') return node.value
  if (node.kind === 'alias') return `*${node.target ? outline(node.target) : ''}`
  if (node.kind === 'sequence') return `[${node.items.map(outline).join(', ')}]`
  return `{${node.pairs.map((pair) => pair.map(outline).join(': ')).join(', ')}}`
}

test.each([
  ['a: 1 # note: x\na: 2\n', '{a: 1, a: 2}'],
  ['a: "1"\n# note: x\na: 2\n', '{a: 1, a: 2}'],
  ['{a: 1, # note: x\n a: 2}\n', '{a: 1, a: 2}'],
  ['[a, # note: x\n b]\n', '[a, b]'],
  ['[a, # why?\n b]\n', '[a, b]'],
])('punctuation in a comment does not change the structure of %j', (text, expected) => {
  expect(yamlTreeOf(text).map(outline)).toEqual([expected])
})

test.each([
  ['nested collections', 'a:\n  - b: 1\n  - c\n', '{a: [{b: 1}, c]}'],
  ['keys without values', '{a, b: }\n', '{a: , b: }'],
  ['pairs in a flow sequence', '[a: b, ? c, d]\n', '[{a: b}, {c: }, d]'],
  ['a merge key without merging it', 'a: &x {b: 1}\n<<: *x\n', '{a: {b: 1}, <<: *{b: 1}}'],
  ['an alias as the latest anchor of its name', '[&x a, &x b, *x]\n', '[a, b, *b]'],
  ['an alias inside its own anchor without a target', '[&x a, &x [*x]]\n', '[a, [*]]'],
])('reads %s', (_what, text, expected) => {
  expect(yamlTreeOf(text).map(outline)).toEqual([expected])
})

test('returns one root for each document', () => {
  expect(yamlTreeOf('a: 1\n---\nb: 2\n').map(outline)).toEqual(['{a: 1}', '{b: 2}'])
})

test('the content of a node starts after its anchor and its tag', () => {
  expect(yamlTreeOf('&x !!int "1"\n')).toMatchObject([
    { style: 'quoted', start: 9, end: 12, tag: { name: 'tag:yaml.org,2002:int', offset: 3 } },
  ])
})
