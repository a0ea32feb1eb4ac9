import { expect, test } from 'vitest'
import { pairOf, renamed, typeChange } from './key-pairs.ts'

const listed = (key: string, flags?: string, value = [1, 1]) => ({
  key,
  value: Uint8Array.from(value),
  modRevision: 1,
  createRevision: 1,
  ...(flags && { flags }),
})

test.each([
  ['nacos/a/G/app.yaml', undefined, 'nacos/b/G/app.yaml', '0'],
  ['nacos/a/G/app.yaml', undefined, 'nacos/b/G/app', '3'],
  ['nacos/a/G/app.yaml', undefined, 'nacos/b/G/app.json', '3'],
  ['nacos/a/G/app', '3', 'nacos/b/G/app.yml', '0'],
  ['nacos/a/G/app', '7', 'nacos/b/G/app.toml', '0'],
  ['nacos/a/G/app', undefined, 'nacos/b/G/app.yaml', '1'],
  ['saved/app.json', '1', 'nacos/a/G/app', '0'],
  ['nacos/a/G/app', '3', 'saved/app', '3'],
  ['saved/app', '3', 'nacos/a/G/app', '3'],
  ['saved/app', '1', 'nacos/a/G/app.yaml', '1'],
  ['config/app.yaml', undefined, 'nacos/a/G/app', '3'],
  ['config/app.yaml', undefined, 'config/app', '0'],
  ['config/app', undefined, 'nacos/a/G/app.yaml', '0'],
  ['config/app.yaml', '8', 'nacos/a/G/app.yaml', '8'],
  ['config/app.yaml', '42', 'nacos/a/G/app', '3'],
  ['config/a', '18446744073709551615', 'config/b', '18446744073709551615'],
])('%s with the flags %s becomes %s with %s', (...[key, flags, target, expected]) => {
  expect(renamed(listed(key, flags), target).flags).toBe(expected)
})

test('a key is equal if its bytes and its type are, however the flags spell that', () => {
  const source = listed('nacos/a/G/app.yaml')
  const wanted = renamed(source, 'nacos/b/G/app.yaml')
  const stateOf = (flags?: string, value?: number[]) =>
    pairOf(wanted, listed(wanted.key, flags, value), source).state

  expect([stateOf(), stateOf('3')]).toEqual(['equal', 'equal'])
  for (const value of [[1, 2], [], [1]]) expect(stateOf(undefined, value)).toBe('changed')
  expect(stateOf('4')).toBe('changed')
  expect(pairOf(wanted).state).toBe('new')
})

test('an entry of a file keeps the flags of its key, unless it has its own', () => {
  const stateOf = (flags?: string) =>
    pairOf({ key: 'a', value: Uint8Array.of(1, 1), flags }, listed('a', '5')).state
  const plain = { key: 'a', value: Uint8Array.of(1, 1), flags: '0' }
  expect(pairOf(plain, listed('a')).state).toBe('equal')
  expect([stateOf(), stateOf('5'), stateOf('0')]).toEqual(['equal', 'equal', 'changed'])
})

test.each([
  ['nacos/a/G/app.yaml', '4', '0', { stored: 'type json', wanted: 'type yaml' }],
  ['nacos/a/G/app.yaml', '3', '0', undefined],
  ['nacos/a/G/app', '42', '0', { stored: 'flags 42', wanted: 'type text' }],
  ['a', undefined, '3', { stored: 'flags 0', wanted: 'flags 3' }],
  ['a', '3', undefined, undefined],
])('names the change of %s from %s to %s', (...[key, before, flags, change]) => {
  const wanted = { key, value: Uint8Array.of(), flags }
  expect(typeChange(pairOf(wanted, listed(key, before)))).toEqual(change)
  expect(typeChange(pairOf(wanted))).toBeUndefined()
  expect(typeChange({ state: 'extra', key, stored: listed(key, before) })).toBeUndefined()
})
