import { expect, test } from 'vitest'
import { isRunning, notePoll, PrefixPollers } from './running.ts'
import { UseTable, type NameUse, type Who } from './use-table.ts'

const NOW_S = 10_000
const CLIENT: Who = { address: '10.0.0.1', principal: 'shop', protocol: 'consul', claim: '' }

test.each([
  ['records a pause', { lastS: NOW_S - 60 }, 60],
  ['halves a longer pause from before', { lastS: NOW_S - 1, pauseS: 60 }, 30],
  ['changes nothing after another poll in the same second', { polledS: NOW_S, pauseS: 60 }, 60],
  ['has no pause while another poll is open', { lastS: NOW_S - 60, watches: 1 }, 0],
  ['records a pause of an hour', { lastS: NOW_S - 3_600 }, 3_600],
  ['starts over after a longer pause', { lastS: NOW_S - 3_601, pauseS: 60 }, 0],
])('a poll %s', (_, times, pauseS) => {
  const use = { watches: 0, lastS: NOW_S, polledS: 0, pauseS: 0, ...times }
  notePoll(use, NOW_S)
  expect(use).toMatchObject({ pauseS, polledS: NOW_S })
})

test('a client that polls every minute runs for 150 s', () => {
  expect([isRunning(150, 60), isRunning(151, 60)]).toEqual([true, false])
})

test.each<[string, Partial<NameUse>, Partial<NameUse & Who>, number]>([
  ['is open', {}, { watches: 1 }, 600],
  ['has just ended', {}, { lastS: NOW_S - 30 }, 600],
  ['has ended earlier', {}, { lastS: NOW_S - 31 }, 5],
  ['comes from another address', {}, { watches: 1, address: '10.0.0.2' }, 5],
  ['is a stream', {}, { watches: 1, probes: new Set() }, 5],
  ['follows a stream', { probes: new Set() }, { watches: 1 }, 5],
  ['is too late for a round', { lastS: NOW_S - 601 }, { watches: 1 }, 5],
])('the pause of a watcher when the poll of another prefix %s', (...row) => {
  const [, own, other, pauseS] = row
  const table = new UseTable(100, () => false)
  const add = (name: string, fields: Partial<NameUse & Who>): NameUse => {
    const at = { pool: 'keys', nowS: NOW_S - 600 } as const
    const use = table.add({ kind: 'prefix', env: '', name }, { ...CLIENT, ...fields }, at)
    return Object.assign(use as NameUse, fields)
  }
  const use = add('a/', { pauseS: 5, ...own })
  add('b/', other)
  const pollers = new PrefixPollers(NOW_S)
  expect([...pollers.read(table)]).toHaveLength(2)
  expect(pollers.pauseOf(use, CLIENT)).toBe(pauseS)
})
