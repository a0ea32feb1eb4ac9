import { expect, test } from 'vitest'
import {
  droppedSettings,
  GROUP_DEFAULTS,
  settingChanges,
  shellWord,
} from './group-setting-texts.ts'

const source = { count: 4 }
const { debounceMs } = GROUP_DEFAULTS

test('neither an omitted setting nor an explicit default is a change', () => {
  expect(settingChanges({ source, graceMs: 5_000 }, { source, debounceMs })).toEqual([])
})

test('the same service in another env is a change', () => {
  const inEnv = (env: string) => ({ source: { service: 'web', env } })

  expect(settingChanges(inEnv('prod'), inEnv('test'))).toEqual([
    {
      name: 'source',
      from: '--service web --env prod',
      to: '--service web --env test',
      isOption: true,
    },
  ])
})

test('shard lists differ by their content, and not by their order', () => {
  const actual = { source: { shards: [{ id: 'a' }, { id: 'b' }] } }
  const reordered = { source: { shards: [{ id: 'b' }, { id: 'a' }] } }
  const changed = { source: { shards: [{ id: 'a' }, { id: 'b', payload: 'new' }] } }

  expect(settingChanges(actual, reordered)).toEqual([])
  expect(settingChanges(actual, changed)).toMatchObject([{ name: 'source', isOption: false }])
})

test('names only the settings that a replacement would reset', () => {
  const actual = { source, debounceMs, graceMs: 1_500, affinity: 'rack' }

  expect(droppedSettings(actual, { source, affinity: 'zone' })).toEqual(['--grace 1500ms'])
})

test.each([
  ['shop/web', 'shop/web'],
  ['', "''"],
  ['$name', "'$name'"],
  ["ann's", "'ann'\\''s'"],
])('writes %j as one shell word', (text, word) => {
  expect(shellWord(text)).toBe(word)
})
