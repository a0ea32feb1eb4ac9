import { describe, expect, test } from 'vitest'
import { listedOf, serviceFilter, dueCopiesOf, type CopyRoute } from './copies.ts'
import { Planner, SETTLE_MS, type StepOutcome } from './planner.ts'
import type { SideEntry, SideReading } from './side.ts'

const RENEW_MS = 30_000
const KEEP_MS = 300_000
const INWARD: CopyRoute = {
  name: 'eureka',
  isToRollcall: true,
  wants: serviceFilter(undefined, []),
  keyRule: {},
}
const OUTWARD: CopyRoute = { ...INWARD, isToRollcall: false }

function entry(id: string, more: Partial<SideEntry> = {}): SideEntry {
  return { service: 'orders', id, place: '', status: 'UP', metadata: {}, fields: {}, ...more }
}

function reading(entries: readonly SideEntry[], more: Partial<SideReading> = {}): SideReading {
  return { entries, writable: entries, ended: [], hides: () => false, ...more }
}

function copiesOf(entries: readonly SideEntry[], route = INWARD): SideEntry[] {
  return [...dueCopiesOf(reading(entries), route).copies.values()]
}

/** Each round returns its steps in words, and records `outcome` for all of them. */
function mirror() {
  const planner = new Planner({ renewMs: RENEW_MS, keepMs: KEEP_MS })
  return (
    nowMs: number,
    [source, target]: readonly [SideReading | undefined, (readonly SideEntry[])?],
    outcome: StepOutcome = 'done',
  ): string[] => {
    const wanted = source && dueCopiesOf(source, INWARD)
    const listed = target && listedOf(reading(target), INWARD)
    return planner.plan({ wanted, listed, nowMs }).map((step) => {
      const again = planner.record(step, outcome, nowMs) ? '' : ' again'
      return `${step.action} ${step.copy.id.replace(/-mirror-.*/, '')} ${step.copy.status}${again}`
    })
  }
}

const [a, b] = [entry('a'), entry('b')]
const down = entry('a', { status: 'DOWN' })

describe('copies', () => {
  test('have ids of their own, also for originals that share an id on different nodes', () => {
    const twins = [a, entry('a', { place: 'n2' }), entry('a', { service: 'billing' })]
    const odd = entry(`../${'订单 '.repeat(200)}`)

    const ids = copiesOf([...twins, odd]).map(({ id }) => id)

    expect(new Set([...ids, 'a']).size).toBe(5)
    for (const id of ids) expect(id).toMatch(/^(?!.*\.\.)[\w.:-]{1,90}$/)
  })

  test('of two mirrors have different ids, even if their originals have the same id', () => {
    const routes = [INWARD, { ...INWARD, name: 'west' }]

    const ids = routes.flatMap((route) => copiesOf([a], route)).map(({ id }) => id)

    expect(new Set(ids).size).toBe(2)
  })

  test('never return to their registry, but pass through Rollcall to another one', () => {
    const inRollcall = copiesOf([a])
    const inConsul = copiesOf(inRollcall, { ...OUTWARD, name: 'consul' })

    expect(copiesOf(inRollcall, OUTWARD)).toEqual([])
    expect(inConsul).toHaveLength(1)
    expect(copiesOf(inConsul, { ...INWARD, name: 'consul' })).toEqual([])
    expect(copiesOf(inConsul, { ...INWARD, name: 'third' })).toEqual([])
  })

  test('of another name, or of other services, and real instances with a fingerprint are not ours', () => {
    const [own = a] = copiesOf([a])
    const foreign = copiesOf([b], { ...INWARD, name: 'west' })
    const listed = reading([own, ...foreign, { ...own, id: 'real' }, b])

    expect([...listedOf(listed, INWARD).keys()]).toEqual([own.id])
    expect(listedOf(listed, { ...INWARD, wants: serviceFilter(['billing'], []) }).size).toBe(0)
  })

  test('do not depend on the order of metadata', () => {
    const [first] = copiesOf([entry('a', { metadata: { x: '1', y: '2' } })])

    expect(copiesOf([entry('a', { metadata: { y: '2', x: '1' } })])).toEqual([first])
  })

  test('the filter ignores case, and always omits the services of the registries', () => {
    const names = ['ORDERS', 'pay-api', 'pay-old', 'payXapi', 'a.b', 'aXb', 'consul', 'INFRA.X']

    expect(names.filter(serviceFilter(['orders', 'pay-*', 'a.b'], ['*-OLD']))).toEqual([
      'ORDERS',
      'pay-api',
      'a.b',
    ])
    expect(names.filter(serviceFilter(['*'], []))).toEqual(names.slice(0, -2))
  })
})

describe('the planner', () => {
  test('writes each change once, although the list of the target lags', () => {
    const round = mirror()

    expect(round(0, [reading([a]), []])).toEqual(['add a UP'])
    expect(round(1_000, [reading([a]), []])).toEqual([])
    expect(round(2_000, [reading([down]), []])).toEqual(['update a DOWN'])
    expect(round(32_000, [reading([down]), copiesOf([a])])).toEqual(['renew a DOWN'])
    expect(round(33_000, [reading([], { ended: [a] }), copiesOf([down])])).toEqual([
      'remove a DOWN',
    ])
    expect(round(34_000, [reading([]), copiesOf([down])])).toEqual([])
    expect(round(35_000, [reading([a]), copiesOf([down])])).toEqual(['add a UP'])
  })

  test('takes over copies at its start, and writes only those that differ', () => {
    const steps = mirror()(0, [reading([down, b]), copiesOf([a, b])])

    expect(steps).toEqual(['update a DOWN', 'renew b UP'])
  })

  test('writes a copy again whose keys an older mirror has renamed', () => {
    const original = entry('a', { metadata: { 团队: 'pay' } })
    const old = copiesOf([original], { ...INWARD, keyRule: { invalid: /\W(?!mirror)/gu } })
    const [atOnce, later] = [mirror(), mirror()]
    later(0, [undefined, old])
    later(1_000, [reading([original]), old])

    expect(atOnce(0, [reading([original]), old])).toEqual(['update a UP'])
    expect(later(1_000 + SETTLE_MS, [reading([original]), old])).toEqual(['update a UP'])
  })

  test('lets another mirror know better for a while, then corrects the target', () => {
    const round = mirror()
    round(0, [reading([a]), copiesOf([a])])

    expect(round(1_000, [reading([a]), copiesOf([down, b])])).toEqual(['renew b UP'])
    expect(round(1_000 + SETTLE_MS, [reading([a]), copiesOf([down])])).toContain('update a UP')
  })

  test.each([
    ['does not answer', undefined],
    ['hides the service', reading([], { epoch: 1, hides: () => true })],
  ])('renews for ever while the source %s', (_what, source) => {
    const round = mirror()
    round(0, [reading([a], { epoch: 1 }), []])

    for (let nowMs = RENEW_MS; nowMs < 3 * KEEP_MS; nowMs += RENEW_MS) {
      expect(round(nowMs, [source, copiesOf([a, b])])).toEqual(['renew a UP', 'renew b UP'])
    }
  })

  test('without its source, neither revives a copy nor resets its status', () => {
    const round = mirror()
    round(0, [reading([a]), []])

    expect(round(RENEW_MS, [undefined, copiesOf([down])])).toEqual(['renew a DOWN'])
    expect(round(2 * RENEW_MS, [undefined, []], 'unknown')).toEqual(['renew a UP'])
    expect(round(9 * RENEW_MS, [undefined, []])).toEqual([])
  })

  test('removes at once within an epoch, and after a restart of the source only in the end', () => {
    const round = mirror()
    round(0, [reading([a, b], { epoch: 1 }), []])
    const restarted = [reading([], { epoch: 2 }), copiesOf([a])] as const

    expect(round(1_000, [reading([a], { epoch: 1 })])).toEqual(['remove b UP'])
    expect(round(2_000, restarted)).toEqual(['renew a UP'])
    expect(round(1_999 + KEEP_MS, restarted)).toEqual(['renew a UP'])
    expect(round(2_000 + KEEP_MS, restarted)).toEqual(['remove a UP'])
  })

  test('removes at once what a certain source has lost, but trusts another mirror for a while', () => {
    const certain = (...entries: SideEntry[]) => reading(entries, { isCertain: () => true })
    const [c, round] = [entry('c'), mirror()]
    const removals = (nowMs: number, source: SideReading, listed: SideEntry[]) =>
      round(nowMs, [source, copiesOf(listed)]).filter((step) => step.startsWith('remove'))

    expect(removals(0, certain(a), [a, b])).toEqual([])
    expect(removals(2_999, certain(a), [a, b])).toEqual([])
    expect(removals(3_000, certain(a), [a, b, c])).toEqual(['remove b UP'])
    expect(removals(3_001, certain(), [a, c])).toEqual(['remove a UP'])
    expect(removals(2_999 + SETTLE_MS, certain(), [c])).toEqual([])
    expect(removals(3_000 + SETTLE_MS, certain(), [c])).toEqual(['remove c UP'])
  })

  test('does not count an outage as time in which an original was missing', () => {
    const round = mirror()
    round(0, [reading([]), copiesOf([a])])
    round(1_000, [undefined, copiesOf([a])])

    expect(round(KEEP_MS, [reading([]), copiesOf([a])])).toEqual(['renew a UP'])
  })

  test('counts the time in which the service of a missing original waits for its turn', () => {
    const round = mirror()
    const postponed = reading([], { hides: () => true, postponed: new Set(['orders']) })
    round(0, [reading([]), copiesOf([a])])

    expect(round(KEEP_MS, [postponed, copiesOf([a])])).toEqual(['renew a UP'])
    expect(round(KEEP_MS + 1, [reading([]), copiesOf([a])])).toEqual(['remove a UP'])
  })

  test('fills a target again that has restarted without its data', () => {
    const round = mirror()
    round(0, [reading([a]), []])
    round(1_000, [reading([a])])

    expect(round(2_000, [reading([a]), []], 'unknown')).toEqual(['renew a UP'])
    expect(round(3_000, [reading([a]), []])).toEqual(['add a UP'])
  })

  test('soon restores a copy that another mirror has removed, unless the original has ended', () => {
    const round = mirror()
    round(0, [reading([a, b]), copiesOf([a, b])])

    expect(round(1_000, [reading([a, b]), []])).toEqual([])
    expect(round(2_000, [reading([a], { ended: [b] }), []], 'unknown')).toEqual([
      'remove b UP',
      'renew a UP',
    ])
    expect(round(3_000, [reading([a]), []])).toEqual(['add a UP'])
  })

  test('repeats a refused step rarely, and lets an outdated copy lapse', () => {
    const round = mirror()
    round(0, [reading([a]), []])
    const sight = [reading([down]), copiesOf([a])] as const

    expect(round(1_000, sight, 'refused')).toEqual(['update a DOWN'])
    expect(round(RENEW_MS, sight, 'refused')).toEqual([])
    expect(round(1_000 + RENEW_MS, sight, 'refused')).toEqual(['update a DOWN again'])
    const starting = reading([entry('a', { status: 'STARTING' })])
    expect(round(2_000 + RENEW_MS, [starting], 'refused')).toEqual(['update a STARTING again'])
  })

  test('repeats a refused step as soon as the target can be read again', () => {
    const round = mirror()
    expect(round(0, [reading([a])], 'refused')).toEqual(['add a UP'])
    expect(round(1_000, [reading([a])], 'refused')).toEqual([])
    expect(round(2_000, [reading([a]), []])).toEqual(['add a UP'])
  })

  test('remembers an end until the removal has succeeded', () => {
    const round = mirror()
    round(0, [reading([a]), []])
    round(1_000, [reading([], { ended: [a] }), []], 'refused')

    expect(round(1_000 + RENEW_MS, [undefined, []])).toEqual(['remove a UP'])
  })
})
