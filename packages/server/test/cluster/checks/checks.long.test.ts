import { expect, test } from 'vitest'
import { violationsOf } from './checks.ts'
import { explanationOf } from '../scenarios/exceptions.ts'
import { knowing } from '../world/knowledge.ts'
import { History, type View } from '../world/history.ts'
import {
  BOUNDS,
  UP,
  SHOWN,
  setUp,
  say,
  renew,
  show,
  found,
  crash,
} from '../world/scripted-history.ts'
import type { Violation } from './violation.ts'

test('accepts an instance that is visible while it is alive, and gone in time afterwards', () => {
  const { history, key } = setUp()
  renew(key, 'A', { fromMs: 1_000, toMs: 31_000 })
  crash(key, 32_000)
  show(key, 'A', [1_000, SHOWN], [40_500, undefined])
  show(key, 'B', [1_050, SHOWN], [40_550, undefined])
  expect(found(history)).toEqual([])
})

test('finds a live instance that is missing for long on a connected node', () => {
  const missing = (path: 'direct' | 'third' | 'none', ms: number) => {
    const { history, key } = setUp()
    history.path('A', 'B').set(10, path)
    renew(key, 'A', { fromMs: 1_000, toMs: 58_000 })
    show(key, 'A', [1_000, SHOWN])
    show(key, 'B', [1_050, SHOWN], [20_000, undefined], [20_000 + ms, SHOWN])
    return found(history).includes('I3 false absence at B')
  }
  expect(missing('direct', 5_700)).toBe(false)
  expect(missing('direct', 5_900)).toBe(true)
  expect(missing('third', 9_200)).toBe(false)
  expect(missing('third', 9_400)).toBe(true)
  expect(missing('none', 30_000)).toBe(false)
})

test('ignores nodes that are not ready or have just joined', () => {
  const { history, key } = setUp()
  renew(key, 'A', { fromMs: 1_000, toMs: 58_000 })
  show(key, 'A', [1_000, SHOWN])
  show(key, 'B', [38_000, SHOWN])
  const condition = { isUp: true, isStalled: false, isReady: false, isIsolated: false }
  history.condition('B').set(100, condition)
  history.condition('B').set(34_000, { ...condition, isReady: true })
  history.path('A', 'B').set(100, 'none')
  history.path('A', 'B').set(36_000, 'direct')
  expect(found(history)).toEqual([])
  history.path('A', 'B').set(36_500, 'none')
})

test('counts live instances that disappear briefly, if the scenario limits that', () => {
  const { history, key } = setUp()
  renew(key, 'A', { fromMs: 1_000, toMs: 58_000 })
  show(key, 'A', [1_000, SHOWN])
  show(key, 'B', [1_050, SHOWN], [20_000, undefined], [20_100, SHOWN])
  expect(found(history)).toEqual(['I3 empty at B'])
  expect(found(history, { flapsMax: 0 })).toContain('flap at B')
})

test('finds dead instances that are visible for too long: the limit is higher with a relay and after faults', () => {
  const late = (path: 'direct' | 'third' | 'none', goneMs: number) => {
    const { history, key } = setUp()
    history.path('A', 'B').set(10, path)
    renew(key, 'A', { fromMs: 1_000, toMs: 10_000 })
    crash(key, 11_000)
    show(key, 'A', [1_000, SHOWN], [19_500, undefined])
    show(key, 'B', [1_050, SHOWN], [goneMs, undefined])
    return found(history).includes('I4 dead shown at B')
  }
  expect([late('direct', 20_900), late('direct', 21_100)]).toEqual([false, true])
  expect([late('third', 23_900), late('third', 24_100)]).toEqual([false, true])
  expect([late('none', 35_900), late('none', 36_100)]).toEqual([false, true])
})

test('accepts an instance for a ttl after a node has loaded it while alone', () => {
  const late = (loadedMs: number, goneMs: number) => {
    const { history, key } = setUp()
    history.path('A', 'B').set(10, 'none')
    renew(key, 'A', { fromMs: 1_000, toMs: 10_000 })
    crash(key, 11_000)
    key.loads.push(loadedMs)
    history.condition('B').set(12_000, { ...UP, isUp: false, isReady: false })
    history.condition('B').set(loadedMs, UP)
    show(key, 'A', [1_000, SHOWN], [20_000, undefined])
    show(key, 'B', [1_050, SHOWN], [12_000, undefined], [loadedMs, SHOWN], [goneMs, undefined])
    return found(history)
  }
  expect(late(20_000, 44_900)).toEqual([])
  expect(late(20_000, 45_100)).toEqual(['I4 dead shown at B'])
  expect(late(40_000, 50_900)).toEqual([])
  expect(late(40_000, 51_100)).toEqual(['I4 dead shown at B'])
})

test('accepts an instance for longer after a stall of another node, as an exception', () => {
  const nameOf = (goneMs: number) => {
    const { history, key } = setUp()
    history.path('A', 'B').set(10, 'none')
    history.condition('A').set(12_000, { ...UP, isStalled: true })
    history.condition('A').set(16_000, UP)
    renew(key, 'A', { fromMs: 1_000, toMs: 10_000 })
    crash(key, 11_000)
    show(key, 'A', [1_000, SHOWN], [20_000, undefined])
    show(key, 'B', [1_050, SHOWN], [goneMs, undefined])
    return violationsOf(history, BOUNDS).map((each) => explanationOf(each, history)?.name)
  }
  expect(nameOf(35_900)).toEqual([])
  expect(nameOf(39_900)).toEqual(['another node stalled'])
  expect(nameOf(40_100)).toEqual([undefined])
})

test('a long stall of a home only explains nodes that received the instance from it afterwards', () => {
  const nameOf = (knownMs: number) => {
    const { history, key } = setUp()
    history.path('A', 'B').set(10, 'none')
    history.condition('A').set(12_000, { ...UP, isStalled: true })
    history.condition('A').set(24_000, UP)
    renew(key, 'A', { fromMs: 1_000, toMs: 10_000 })
    key.homes.get('A')?.set(1_000, 'A#1')
    crash(key, 11_000)
    show(key, 'A', [1_000, SHOWN], [20_000, undefined])
    show(key, 'B', [knownMs, SHOWN], [37_000, undefined])
    return violationsOf(history, BOUNDS)
      .filter(({ invariant }) => invariant === 'I4 dead shown')
      .map((each) => explanationOf(each, history)?.name)
  }
  expect(nameOf(24_100)).toEqual(['another node stalled'])
  expect(nameOf(1_050)).toEqual([undefined])
})

test('accepts instances that protection holds', () => {
  const { history, key } = setUp()
  renew(key, 'A', { fromMs: 1_000, toMs: 10_000 })
  crash(key, 11_000)
  show(key, 'A', [1_000, SHOWN], [19_000, { ...SHOWN, held: true }], [58_000, undefined])
  show(key, 'B', [1_050, SHOWN], [58_050, undefined])
  expect(found(history)).toEqual([])
})

test('accepts dead instances on an isolated node until it hears half of the members again', () => {
  const goneAt = (goneMs: number) => {
    const { history, key } = setUp()
    const condition = { isUp: true, isStalled: false, isReady: true, isIsolated: true }
    history.condition('B').set(12_000, condition)
    history.condition('B').set(50_000, { ...condition, isIsolated: false })
    history.path('A', 'B').set(12_000, 'none')
    history.path('A', 'B').set(49_000, 'direct')
    renew(key, 'A', { fromMs: 1_000, toMs: 10_000 })
    crash(key, 11_000)
    show(key, 'A', [1_000, SHOWN], [19_500, undefined])
    show(key, 'B', [1_050, SHOWN], [goneMs, undefined])
    return found(history)
  }
  expect(goneAt(55_000)).toEqual([])
  expect(goneAt(57_000)).toEqual(['I4 dead shown at B'])
})

test('finds dead instances that return', () => {
  const { history, key } = setUp()
  history.path('A', 'B').set(10, 'none')
  renew(key, 'A', { fromMs: 1_000, toMs: 10_000 })
  crash(key, 11_000)
  show(key, 'A', [1_000, SHOWN], [19_500, undefined])
  show(key, 'B', [1_050, SHOWN], [19_600, undefined], [22_000, SHOWN], [22_500, undefined])
  expect(found(history)).toEqual(['I4 dead reappears at B'])
})

test('accepts a life that is new to a node, but not the return of a known one', () => {
  const learns = (lifetime: number) => {
    const { history, key } = setUp()
    history.path('A', 'B').set(10, 'none')
    history.path('A', 'B').set(22_500, 'direct')
    renew(key, 'A', { fromMs: 1_000, toMs: 10_000 })
    crash(key, 11_000)
    const view = { ...SHOWN, lifetime }
    show(key, 'A', [1_000, view], [24_000, undefined])
    show(key, 'B', [1_050, SHOWN], [19_600, undefined], [23_000, view], [23_500, undefined])
    return found(history)
  }
  expect(learns(2)).toEqual([])
  expect(learns(1)).toEqual(['I4 dead reappears at B'])
})

test('accepts dead instances on a new node while another node shows them', () => {
  const learns = (othersShow: boolean, startedMs: number) => {
    const { history, key } = setUp()
    history.path('A', 'B').set(10, 'none')
    history.path('A', 'B').set(22_500, 'direct')
    renew(key, 'A', { fromMs: 1_000, toMs: 10_000 })
    crash(key, 11_000)
    history.condition('B').set(startedMs, { ...UP, isUp: false, isReady: false })
    history.condition('B').set(startedMs + 1, UP)
    show(key, 'A', [1_000, SHOWN], [othersShow ? 24_000 : 22_900, undefined])
    show(key, 'B', [1_050, SHOWN], [15_000, undefined], [15_500, SHOWN], [19_600, undefined])
    show(key, 'B', [23_000, SHOWN], [23_500, undefined])
    return found(history)
  }
  expect(learns(true, 20_000)).toEqual([])
  expect(learns(true, 15_000)).toEqual(['I4 dead reappears at B'])
  expect(learns(false, 20_000)).toEqual(['I4 dead reappears at B'])
})

function cancelled(shownAgain: readonly (readonly [number, View | undefined])[]) {
  const { history, key } = setUp()
  renew(key, 'A', { fromMs: 1_000, toMs: 10_000 })
  say(key, { atMs: 11_000, process: 1, kind: 'leaving' })
  const cancel = { atMs: 11_050, process: 1, op: 'cancel', node: 'A' } as const
  say(key, { ...cancel, kind: 'accepted', lifetime: 1, contentVersion: 1, version: '' })
  say(key, { ...cancel, kind: 'answered' })
  say(key, { atMs: 11_060, process: 1, kind: 'left', acknowledged: true })
  show(key, 'A', [1_000, SHOWN], [11_050, undefined])
  show(key, 'B', [1_050, SHOWN], ...shownAgain)
  return history
}

test('finds cancelled instances that stay visible or return', () => {
  expect(found(cancelled([[11_100, undefined]]))).toEqual([])
  expect(found(cancelled([[13_200, undefined]]))).toEqual(['I4 cancelled shown at B'])
  const back = cancelled([
    [11_100, undefined],
    [12_200, SHOWN],
    [12_250, undefined],
  ])
  expect(found(back)).toEqual(['I2 resurrection at B'])
})

test('a restarted node must learn the cancel that it accepted, when it is connected to a node with the cancel', () => {
  const late = (diedMs: number | undefined, goneMs: number) => {
    const { history, key } = setUp()
    renew(key, 'A', { fromMs: 1_000, toMs: 10_000 })
    const cancel = { atMs: 11_050, process: 1, op: 'cancel', node: 'A' } as const
    say(key, { ...cancel, kind: 'accepted', lifetime: 1, contentVersion: 1, version: '' })
    say(key, { atMs: 11_060, process: 1, kind: 'left', acknowledged: true })
    const down = { ...UP, isUp: false, isReady: false }
    if (diedMs !== undefined) history.condition('A').set(diedMs, down)
    history.path('A', 'B').set(diedMs ?? 15_000, 'none')
    if (diedMs !== undefined) history.condition('A').set(16_500, UP)
    history.path('A', 'B').set(18_000, 'direct')
    show(key, 'B', [1_050, SHOWN], [11_100, undefined])
    show(key, 'A', [1_000, SHOWN], [11_050, undefined], [16_500, SHOWN], [goneMs, undefined])
    return found(history).filter((wrong) => wrong.endsWith('at A'))
  }
  for (const diedMs of [12_100, 15_000]) {
    expect(late(diedMs, 23_900)).toEqual([])
    expect(late(diedMs, 24_100)).toEqual(['I4 cancelled shown at A'])
  }
  expect(late(undefined, 17_000)).toEqual(['I2 resurrection at A'])
})

test('a node can know a request after it was connected to a node with the request for long enough', () => {
  const history = new History()
  for (const node of ['A', 'B', 'C', 'D']) {
    history.addNode(node)
    history.condition(node).set(0, UP)
  }
  history.path('A', 'B').set(0, 'direct')
  history.path('A', 'B').set(12_000, 'none')
  history.path('B', 'C').set(13_000, 'third')
  history.path('B', 'D').set(13_000, 'none')
  history.path('B', 'D').set(15_500, 'direct')
  history.condition('B').set(16_000, { ...UP, isUp: false })
  history.endMs = 60_000
  const found = knowing(history, { node: 'A', atMs: 10_000 })
  const never = Number.POSITIVE_INFINITY
  expect(found).toEqual([
    { node: 'A', fromMs: 10_000, toMs: never },
    { node: 'B', fromMs: 11_000, toMs: 16_000 },
    { node: 'C', fromMs: 14_000, toMs: never },
  ])
})

test('ignores renewals of an ended life on nodes that know its end', () => {
  const missing = (lifetime: number) => {
    const { history, key } = setUp()
    history.keys.delete('web k')
    const without = history.addKey('web k', false)
    say(without, ...key.clientEvents)
    renew(without, 'A', { fromMs: 1_000, toMs: 10_000 })
    const other = { atMs: 11_000, process: 0, node: 'B', version: '' } as const
    say(without, { ...other, kind: 'accepted', op: 'cancel', lifetime, contentVersion: 1 })
    for (let atMs = 13_000; atMs < 40_000; atMs += 3_000) {
      const fact = { atMs, process: 1, node: 'A', op: 'renew' } as const
      say(without, { ...fact, kind: 'accepted', lifetime: 1, contentVersion: 1, version: '' })
      say(without, { ...fact, kind: 'answered' })
    }
    show(without, 'A', [1_000, SHOWN])
    show(without, 'B', [1_050, SHOWN], [11_000, undefined])
    return found(history).includes('I3 false absence at B')
  }
  expect(missing(1)).toBe(false)
  expect(missing(0)).toBe(true)
})

test('accepts an ended instance briefly after a network failure, unless the node knew its end', () => {
  const nameOf = (brokenMs: number, isRestarted = false) => {
    const history = cancelled([
      [11_100, undefined],
      [20_000, SHOWN],
      [20_300, undefined],
    ])
    history.path('A', 'B').set(brokenMs, 'none')
    history.path('A', 'B').set(19_500, 'direct')
    if (isRestarted) history.condition('B').set(15_000, { ...UP, isUp: false })
    if (isRestarted) history.condition('B').set(16_000, UP)
    const [violation] = violationsOf(history, BOUNDS)
    return violation && explanationOf(violation, history)?.name
  }
  expect(nameOf(11_500)).toBe('arrived by another way')
  const toldMs = 13_500
  expect(nameOf(toldMs)).toBeUndefined()
  expect(nameOf(toldMs, true)).toBe('arrived by another way')
})

test('a client without a session may have registered with two clocks, and the later clock wins', () => {
  const explained = (hasSession: boolean, contentVersion: number) => {
    const { history } = setUp()
    const key = history.addKey('web two', hasSession)
    const fact = { process: 1, op: 'register', lifetime: 1, kind: 'accepted' } as const
    say(key, { ...fact, atMs: 5_000, node: 'A', contentVersion, version: 'v2' })
    say(key, { ...fact, atMs: 6_000, node: 'B', contentVersion: 10, version: 'v3' })
    show(key, 'A', [6_500, { ...SHOWN, version: 'v2' }])
    const request = { atMs: 6_000, node: 'B' }
    const content = {
      invariant: 'content',
      atMs: 60_000,
      key: 'web two',
      what: '',
      request,
    } as const
    return explanationOf({ ...content, node: 'A' }, history)?.name
  }
  expect(explained(false, 20)).toBe('registered with two clocks')
  expect(explained(false, 5)).toBeUndefined()
  expect(explained(true, 20)).toBeUndefined()
})

function final(shown: Record<string, string>, outbox = 0) {
  const records = new Map(Object.entries(shown).map(([n, text]) => [n, new Map([['k', text]])]))
  return {
    records,
    shown: records,
    sizes: new Map<string, number>(),
    roots: new Map(Object.keys(shown).map((node) => [node, '1'])),
    outbox: new Map([
      ['A B', outbox],
      ['B A', 0],
    ]),
  }
}

test('finds connected nodes that never agree at the end', () => {
  const { history } = setUp()
  history.finals.push(final({ A: 'one', B: 'other' }))
  expect(found(history)).toEqual(['I1 converged at A'])
  history.finals.push(final({ A: 'one', B: 'one' }))
  expect(found(history)).toEqual([])
})

test('accepts different nodes after a long interruption', () => {
  const { history } = setUp()
  history.finals.push(final({ A: 'one', B: 'other' }))
  history.path('A', 'B').set(30_000, 'none')
  history.path('A', 'B').set(45_000, 'direct')
  expect(found(history)).toEqual([])
})

test('finds an outbox that never becomes empty', () => {
  const { history } = setUp()
  history.finals.push(final({ A: 'one', B: 'one' }, 3))
  expect(found(history)).toEqual(['I6 unbounded at A'])
})

test('finds a missing channel to a reachable node', () => {
  const { history } = setUp()
  const { outbox, ...rest } = final({ A: 'one', B: 'one' })
  outbox.delete('B A')
  history.finals.push({ ...rest, outbox })
  expect(found(history)).toEqual(['I1 converged at B'])
})

test('finds messages without any event', () => {
  const { history, key } = setUp()
  renew(key, 'A', { fromMs: 1_000, toMs: 58_000 })
  for (const views of key.views.values()) views.set(1_000, SHOWN)
  history.traffic(30_000).claims += 1
  expect(found(history)).toEqual([])
  history.traffic(50_000).claims += 1
  expect(found(history)).toEqual(['quiet at undefined'])
})

test('accepts no messages for a renewal at home, and a few for a renewal at another node', () => {
  const heard = (node: string) => {
    const { history, key } = setUp()
    renew(key, node, { fromMs: 1_000, toMs: 58_000 })
    for (const views of key.views.values()) views.set(1_000, SHOWN)
    for (const homes of key.homes.values()) homes.set(1_000, 'A#1')
    history.traffic(50_000).forwarded += 2
    return found(history)
  }
  expect(heard('A')).toEqual(['quiet at undefined'])
  expect(heard('B')).toEqual([])
})

test('finds outdated content and overrides, ordered by their stamps', () => {
  const { history, key } = setUp()
  renew(key, 'A', { fromMs: 1_000, toMs: 58_000 })
  key.overrides.push({ atMs: 9_000, node: 'A', value: 'out_of_service', over: 20 })
  key.overrides.push({ atMs: 10_000, node: 'B', value: null, over: 10 })
  const out = { ...SHOWN, status: 'out_of_service' }
  show(key, 'A', [1_000, SHOWN], [9_000, out])
  show(key, 'B', [1_050, SHOWN], [9_050, { ...out, version: 'v0' }])
  expect(found(history)).toEqual(['content at B'])
  show(key, 'B', [59_000, SHOWN])
  expect(found(history)).toEqual(['override at B'])
})

test('ignores a registration that its client has given up, unless it wins without a session', () => {
  const shows = (hasSession: boolean, version: string) => {
    const { history, key: before } = setUp()
    const key = history.addKey('web k', hasSession)
    say(key, ...before.clientEvents)
    renew(key, 'A', { fromMs: 1_000, toMs: 58_000 })
    const late = { atMs: 20_000, process: 1, op: 'register', node: 'B', version: 'v0' } as const
    key.clientEvents.splice(14, 0, {
      ...late,
      kind: 'accepted',
      lifetime: 1,
      contentVersion: 2,
    })
    for (const node of ['A', 'B']) show(key, node, [1_000, { ...SHOWN, version }])
    return found(history)
  }
  expect(shows(true, 'v1')).toEqual([])
  expect(shows(false, 'v1')).toEqual([])
  expect(shows(true, 'v0')).toEqual(['content at A', 'content at B'])
  expect(shows(false, 'v0')).toEqual([])
  expect(shows(false, 'v2')).toEqual(['content at A', 'content at B'])
})

test('finds a node that stays isolated although it hears enough others', () => {
  const { history } = setUp()
  const isolated = { isUp: true, isStalled: false, isReady: true, isIsolated: true }
  history.condition('B').set(20_000, isolated)
  expect(found(history)).toEqual(['isolation at B'])
})

test('no exception applies without a request', () => {
  const { history } = setUp()
  const violation: Violation = { invariant: 'I1 converged', atMs: 1, what: '' }
  expect(explanationOf(violation, history)).toBeUndefined()
})
