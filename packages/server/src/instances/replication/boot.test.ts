import { expect, test } from 'vitest'
import { Boot, type BootEnd } from './boot.ts'

interface Case {
  readonly when: string
  readonly seeds?: readonly string[]
  readonly happened?: (boot: Boot) => void
  /** The end of the boot at a time; undefined while it continues. */
  readonly ends: readonly (readonly [atMs: number, end: BootEnd | undefined])[]
}

const heard = (boot: Boot, node: string) => {
  boot.answered(node, node)
}
const synced = (boot: Boot, node: string) => {
  heard(boot, node)
  boot.synced(node)
}

const CASES: readonly Case[] = [
  { when: 'without seeds: alone, at once', seeds: [], ends: [[0, 'alone']] },
  {
    when: 'no answer: alone after 5 s',
    ends: [
      [4_999, undefined],
      [5_000, 'alone'],
    ],
  },
  {
    when: 'a seed accepts connections but is too busy to answer: alone after 30 s',
    happened(boot) {
      boot.reached('b', true)
    },
    ends: [
      [29_999, undefined],
      [30_000, 'alone'],
    ],
  },
  {
    when: 'a seed accepted a connection and then disappeared: alone after 5 s',
    happened(boot) {
      boot.reached('b', true)
      boot.reached('b', false)
    },
    ends: [
      [4_999, undefined],
      [5_000, 'alone'],
    ],
  },
  {
    when: 'synced with all seeds: with peers, at once',
    happened(boot) {
      synced(boot, 'b')
      synced(boot, 'c')
    },
    ends: [[100, 'peers']],
  },
  {
    when: 'synced with one seed, and another is silent: with peers after 2 s',
    happened(boot) {
      synced(boot, 'b')
    },
    ends: [
      [1_999, undefined],
      [2_000, 'peers'],
    ],
  },
  {
    when: 'connected to one peer: waits for its sync',
    happened(boot) {
      heard(boot, 'b')
    },
    ends: [
      [2_000, undefined],
      [29_999, undefined],
      [30_000, 'alone'],
    ],
  },
  {
    when: 'a sync has sent a page after 100 s: waits 30 s for the next one',
    happened(boot) {
      heard(boot, 'b')
      boot.progressed(1_000 + 100_000)
    },
    ends: [
      [129_999, undefined],
      [130_000, 'alone'],
    ],
  },
  {
    when: 'the only peer disconnects during a long sync: waits 5 s from its last page',
    happened(boot) {
      heard(boot, 'b')
      boot.progressed(1_000 + 100_000)
      boot.gone('b')
    },
    ends: [
      [104_999, undefined],
      [105_000, 'alone'],
    ],
  },
  {
    when: 'synced with one peer and connected to another: waits for the second sync',
    happened(boot) {
      synced(boot, 'b')
      heard(boot, 'c')
    },
    ends: [[4_000, undefined]],
  },
  {
    when: 'the only peer disconnects before its sync: alone after 5 s, since others may answer',
    happened(boot) {
      heard(boot, 'b')
      boot.gone('b')
    },
    ends: [
      [4_999, undefined],
      [5_000, 'alone'],
    ],
  },
  {
    when: 'all peers disconnect before a sync: alone after 5 s, since they may connect again',
    happened(boot) {
      for (const node of ['b', 'c']) {
        heard(boot, node)
        boot.gone(node)
      }
    },
    ends: [
      [4_999, undefined],
      [5_000, 'alone'],
    ],
  },
  {
    when: 'a peer connects again and is synced: with peers',
    happened(boot) {
      synced(boot, 'b')
      heard(boot, 'c')
      boot.gone('c')
      synced(boot, 'c')
    },
    ends: [[100, 'peers']],
  },
  {
    when: 'the sync with the only peer fails: waits for another try',
    happened(boot) {
      heard(boot, 'b')
      boot.failed('b')
    },
    ends: [
      [5_000, undefined],
      [30_000, 'alone'],
    ],
  },
  {
    when: 'synced with one peer, and the sync with another failed: with peers, at once',
    happened(boot) {
      synced(boot, 'b')
      heard(boot, 'c')
      boot.failed('c')
    },
    ends: [[100, 'peers']],
  },
  {
    when: 'a peer disconnects after its sync: with peers',
    happened(boot) {
      synced(boot, 'b')
      boot.gone('b')
      synced(boot, 'c')
    },
    ends: [[100, 'peers']],
  },
  {
    when: 'all peers are booting: alone, at once',
    happened(boot) {
      for (const node of ['b', 'c']) {
        heard(boot, node)
        boot.unready(node, 0)
      }
    },
    ends: [[100, 'alone']],
  },
  {
    when: 'one peer is booting and another is silent: alone after 5 s',
    happened(boot) {
      heard(boot, 'b')
      boot.unready('b', 0)
    },
    ends: [
      [2_000, undefined],
      [5_000, 'alone'],
    ],
  },
  {
    when: 'no seed is a peer: alone, at once',
    happened(boot) {
      boot.answered('b', undefined)
      boot.answered('c', undefined)
    },
    ends: [[100, 'alone']],
  },
  {
    when: 'both seeds are the same peer: with peers, at once',
    happened(boot) {
      boot.answered('b', 'n2')
      boot.answered('c', 'n2')
      boot.synced('n2')
    },
    ends: [[100, 'peers']],
  },
  {
    when: 'an expected node answers at another address: with peers, at once',
    seeds: ['n2'],
    happened(boot) {
      boot.answered('10.0.0.2:7400', 'n2')
      boot.synced('n2')
    },
    ends: [[100, 'peers']],
  },
  {
    when: 'a node that is not a seed connects: syncs with it too',
    happened(boot) {
      synced(boot, 'b')
      synced(boot, 'c')
      heard(boot, 'n9')
    },
    ends: [[4_000, undefined]],
  },
]

test.each(CASES)('$when', ({ seeds = ['b', 'c'], happened, ends }) => {
  const boot = new Boot(seeds, 1_000)
  happened?.(boot)
  for (const [atMs, end] of ends) expect(boot.end(1_000 + atMs)).toBe(end)
})

test('syncs with one peer after the other, and skips booting peers', () => {
  const boot = new Boot(['b', 'c', 'd'], 0)
  expect(boot.next(0)).toBeUndefined()
  for (const node of ['b', 'c', 'd']) heard(boot, node)
  expect(boot.next(0)).toBe('b')
  boot.unready('b', 0)
  expect(boot.next(0)).toBe('c')
  boot.synced('c')
  expect(boot.next(0)).toBe('d')
  boot.gone('d')
  expect(boot.next(0)).toBeUndefined()
  heard(boot, 'd')
  expect(boot.next(0)).toBe('d')
})

test('repeats a failed sync after the other peers', () => {
  const boot = new Boot(['b', 'c'], 0)
  for (const node of ['b', 'c']) heard(boot, node)
  boot.failed('b')
  expect(boot.next(0)).toBe('c')
  boot.failed('c')
  expect(boot.next(0)).toBe('b')
})

test('repeats a sync with a booting peer after a second', () => {
  const boot = new Boot(['a', 'b'], 0)
  boot.answered('b', 'b')
  boot.unready('b', 100)
  expect(boot.next(1_000)).toBeUndefined()
  expect(boot.end(1_000)).toBeUndefined()
  expect(boot.next(1_100)).toBe('b')
  boot.synced('b')
  expect(boot.end(2_000)).toBe('peers')
})
