import { expect, test } from 'vitest'
import { FAMILY, listVersionKey, namespaceKey, siblingKey } from '../key-schema.ts'
import { POOL_ID, ROOT_ID } from '../namespaces/namespace-record.ts'
import { TreeCheck } from './check-tree.ts'

type Pair = readonly [key: string, value: string]

/** Returns the two entries of a namespace whose name is its id. */
function namespace(id: string, parent: string): [record: Pair, name: Pair] {
  const record = { parent, name: id, kind: 'inner', comment: '' }
  return [
    [namespaceKey(id), JSON.stringify(record)],
    [siblingKey(parent, id), id],
  ]
}

function check(...pairs: Pair[]): void {
  const tree = new TreeCheck()
  for (const [at, [key, text]] of pairs.entries()) {
    tree.take({ key, value: Buffer.from(text), lease: 0 }, at + 1)
  }
  tree.finish()
}

test('accepts a namespace that comes before its parent', () => {
  expect(() => check(...namespace('a', 'b'), ...namespace('b', ROOT_ID))).not.toThrow()
})

test('rejects a namespace whose parent is missing, or is its own child', () => {
  expect(() => check(...namespace('a', 'b'))).toThrow('Line 1: the parent')
  expect(() => check(...namespace('a', 'b'), ...namespace('b', 'a'))).toThrow('Line 1: the parent')
})

test('a namespace needs the key of its name, below the same parent', () => {
  const [record] = namespace('a', ROOT_ID)
  const [, nameElsewhere] = namespace('a', POOL_ID)

  expect(() => check(record)).toThrow('Line 1: the key with the name')
  expect(() => check(record, nameElsewhere)).toThrow('Line 2: the name belongs')
})

test('rejects a renamed built-in namespace', () => {
  expect(() => check(...namespace(POOL_ID, ROOT_ID))).toThrow('a built-in namespace')
})

test.each([FAMILY.resource, FAMILY.template])(
  'a list of the family %j needs an existing namespace',
  (family) => {
    expect(() => check([listVersionKey(family, POOL_ID, 'alarm'), ''])).not.toThrow()
    expect(() => check([listVersionKey(family, 'a', 'alarm'), ''])).toThrow('does not exist')
  },
)
