import { expect, test } from 'vitest'
import { violationsOf } from './checks.ts'
import { explanationOf } from '../scenarios/exceptions.ts'
import {
  crash,
  BOUNDS,
  found,
  renew,
  say,
  setUp,
  show,
  SHOWN,
  UP,
} from '../world/scripted-history.ts'
import type { Violation } from './violation.ts'

test('an instance that another node has loaded from disk while alone may return for its ttl', () => {
  const back = (loadedMs: number, metMs: number) => {
    const { history, key } = setUp()
    history.path('A', 'B').set(10, 'none')
    renew(key, 'A', { fromMs: 1_000, toMs: 10_000 })
    crash(key, 11_000)
    key.loads.push(loadedMs)
    history.condition('A').set(12_000, { ...UP, isUp: false, isReady: false })
    history.condition('A').set(loadedMs, UP)
    history.path('A', 'B').set(metMs, 'direct')
    show(key, 'A', [1_000, SHOWN], [12_000, undefined], [loadedMs, SHOWN], [34_000, undefined])
    show(key, 'B', [1_050, SHOWN], [20_000, undefined], [metMs, SHOWN], [metMs + 100, undefined])
    return found(history).filter((wrong) => wrong.endsWith('at B'))
  }
  expect(back(25_000, 26_000)).toEqual([])
  expect(back(25_000, 35_900)).toEqual([])
  expect(back(25_000, 36_100)).toEqual(['I4 dead reappears at B'])
  expect(back(29_000, 28_000)).toEqual(['I4 dead reappears at B'])
})

test('an eviction by a home that crashes before the others can refute it is an exception', () => {
  const nameOf = ({ diedMs, wasHome = true }: { diedMs: number; wasHome?: boolean }) => {
    const { history, key } = setUp(['A', 'B', 'C'])
    history.path('A', 'C').set(10, 'none')
    renew(key, 'A', { fromMs: 1_000, toMs: 55_000 })
    show(key, 'A', [1_000, SHOWN])
    show(key, 'C', [1_000, SHOWN], [20_000, undefined])
    show(key, 'B', [1_050, SHOWN], [20_010, undefined], [28_000, SHOWN])
    if (wasHome) key.homes.get('C')?.set(15_000, 'C#0')
    history.condition('C').set(diedMs, { ...UP, isUp: false, isReady: false })
    const isIt = ({ invariant, node }: Violation) =>
      invariant === 'I3 false absence' && node === 'B'
    const violation = violationsOf(history, BOUNDS).find(isIt)
    if (!violation) throw new Error('no violation was found')
    return explanationOf(violation, history)?.name
  }
  expect(nameOf({ diedMs: 20_900 })).toBe('evicted by a crashed node')
  expect(nameOf({ diedMs: 21_100 })).toBeUndefined()
  expect(nameOf({ diedMs: 20_900, wasHome: false })).toBeUndefined()
})

test('an instance may return with a claim that reached the node late', () => {
  const nameOf = (home: string) => {
    const { history, key } = setUp(['A', 'B', 'C'])
    history.path('A', 'B').set(10, 'none')
    renew(key, 'A', { fromMs: 1_000, toMs: 10_000 })
    crash(key, 11_000)
    show(key, 'A', [1_000, SHOWN], [26_000, undefined])
    show(key, 'C', [1_000, SHOWN], [20_000, undefined], [24_000, SHOWN], [26_000, undefined])
    key.homes.get('C')?.set(1_000, 'B#0')
    key.homes.get('C')?.set(24_300, home)
    const violation = violationsOf(history, BOUNDS).find(({ node }) => node === 'C')
    return violation && explanationOf(violation, history)?.name
  }
  expect(nameOf('A#0')).toBe('claimed before it was hidden')
  expect(nameOf('B#0')).toBeUndefined()
})

test('only a lost disk or a kill within 200 ms excuses a lost cancel', () => {
  const nameOf = (diedMs: number, kept?: { isAfterStop: boolean }) => {
    const { history, key } = setUp()
    history.path('A', 'B').set(10_500, 'none')
    renew(key, 'A', { fromMs: 1_000, toMs: 10_000 })
    const cancel = { atMs: 11_000, process: 1, op: 'cancel', node: 'A' } as const
    say(key, { ...cancel, kind: 'accepted', lifetime: 1, contentVersion: 1, version: '' })
    history.condition('A').set(diedMs, { ...UP, isUp: false, isReady: false })
    history.condition('A').set(13_000, UP)
    history.path('A', 'B').set(13_000, 'direct')
    if (kept) history.keptDisks.push({ atMs: 13_000, node: 'A', from: 'A', ...kept })
    show(key, 'A', [1_000, SHOWN], [11_000, undefined])
    show(key, 'B', [1_050, SHOWN], [20_000, undefined])
    return violationsOf(history, BOUNDS).map((each) => explanationOf(each, history)?.name)
  }
  expect(nameOf(12_000)).toEqual(['lost with a disk'])
  expect(nameOf(11_190, { isAfterStop: false })).toEqual(['killed within 200 ms'])
  expect(nameOf(11_200, { isAfterStop: false })).toEqual([undefined])
  expect(nameOf(11_010, { isAfterStop: true })).toEqual([undefined])
})

test('a node may copy a dead instance over a slow link, but not over a cut one', () => {
  const copies = (lagMs: number) => {
    const { history, key } = setUp()
    history.path('A', 'B').set(10, 'none')
    history.lag('A', 'B').set(10, lagMs)
    renew(key, 'A', { fromMs: 1_000, toMs: 10_000 })
    crash(key, 11_000)
    show(key, 'A', [1_000, SHOWN], [24_000, undefined])
    show(key, 'B', [23_000, SHOWN], [23_500, undefined])
    return found(history)
  }
  expect(copies(2_000)).toEqual([])
  expect(copies(Number.POSITIVE_INFINITY)).toEqual(['I4 dead reappears at B'])
})

test('two lost beats in a row excuse a claim in the next seconds, and nothing else', () => {
  const after = (atMs: number, noise: { claims?: number; records?: number; hides?: number }) => {
    const { history, key } = setUp()
    renew(key, 'A', { fromMs: 1_000, toMs: 58_000 })
    for (const views of key.views.values()) views.set(1_000, SHOWN)
    history.lostBeats.push({ atMs: 44_000, way: 'A B' }, { atMs: 45_000, way: 'A B' })
    Object.assign(history.traffic(atMs), noise)
    return found(history)
  }
  expect(after(46_000, { claims: 1, records: 1 })).toEqual([])
  expect(after(46_000, { records: 1 })).toEqual(['quiet at undefined'])
  expect(after(46_000, { claims: 1, hides: 1 })).toEqual(['quiet at undefined'])
  expect(after(49_000, { claims: 1 })).toEqual(['quiet at undefined'])
})
