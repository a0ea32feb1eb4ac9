import { statisticsOf, type MetricLine } from '@rollcall/sentinel'
import { expect, test } from 'vitest'
import { listRows, listTallies, treeRows, treeTallies, type RowOrder } from './activity-rows.ts'

const rowsOf = (nodes: object[]) => statisticsOf(JSON.stringify(nodes))?.rows ?? []
const listOf = (nodes: object[], lines: MetricLine[], order: RowOrder = {}) =>
  listRows(listTallies(rowsOf(nodes), { lines }), order)

function line(resource: string, passed: number, more: Partial<MetricLine> = {}): MetricLine {
  return { atMs: 0, resource, passed, blocked: 0, failed: 0, ended: passed, responseMs: 0, ...more }
}

/** `counters` are by path, such as `web>pay`. Returns indented names with their passed rates. */
function treeOf(counters: Record<string, object>, lines: MetricLine[], search = '') {
  const nodes = Object.entries(counters).map(([id, own]) => {
    const path = id.split('>')
    return { id, resource: path.pop(), parentId: path.join('>'), ...own }
  })
  const tallies = treeTallies(rowsOf([{ id: '', resource: 'machine-root' }, ...nodes]), { lines })
  return treeRows(tallies, { sort: 'passedQps' }, (name) => name.includes(search)).map(
    ({ depth = 0, resource, passedQps }) => `${'-'.repeat(depth)}${resource} ${passedQps}`,
  )
}

const BUSY = {
  resource: 'GET|/pay',
  passQps: 6,
  blockQps: 2,
  exceptionQps: 1,
  successQps: 5,
  averageRt: 9,
  threadNum: 4,
  oneMinutePass: 600,
  oneMinuteBlock: 70,
}

test('takes rates and times from the log, and the other figures from the counters', () => {
  const lines = [
    line('GET_/pay', 10, { blocked: 9, responseMs: 10 }),
    line('GET_/pay', 20, { failed: 1, ended: 30, responseMs: 20 }),
  ]
  expect(listOf([BUSY], lines)).toEqual([
    {
      resource: 'GET|/pay',
      passedQps: 10,
      blockedQps: 3,
      failedQps: 0.3,
      threads: 4,
      responseMs: 17.5,
      minutePassed: 600,
      minuteBlocked: 70,
    },
  ])
})

test('uses the QPS counters only if the log is empty', () => {
  expect(listOf([BUSY], [])).toMatchObject([
    { passedQps: 6, blockedQps: 2, failedQps: 1, responseMs: 9 },
  ])
  expect(listOf([BUSY], [line('other', 1)])).toMatchObject([{ passedQps: 0, responseMs: 0 }])
})

test('an idle process does not report the calls of another process in a shared log', () => {
  const lines = [line('pay', 3, { blocked: 3, failed: 3, responseMs: 1 })]
  const all = (n: number) => [{ passedQps: n, blockedQps: n, failedQps: n, responseMs: n }]
  const minute = { oneMinutePass: 3, oneMinuteBlock: 3, oneMinuteException: 3 }
  expect(listOf([{ resource: 'pay' }], lines)).toMatchObject(all(0))
  expect(listOf([{ resource: 'pay', ...minute }], lines)).toMatchObject(all(1))
})

test.each([
  [{}, 'bac'],
  [{ order: 'asc' }, 'acb'],
  [{ sort: 'threads' }, 'cab'],
  [{ sort: 'resource' }, 'abc'],
  [{ sort: 'resource', order: 'desc' }, 'cba'],
] as const)('sorts with %j as %s', (order, expected) => {
  const nodes = [
    { resource: 'c', oneMinutePass: 9, threadNum: 1 },
    { resource: 'a', oneMinutePass: 9 },
    { resource: 'b', oneMinutePass: 10 },
  ]
  const names = listOf(nodes, [], order).map(({ resource }) => resource)
  expect(names.join('')).toBe(expected)
})

const TREE = {
  unused: {},
  job: {},
  'job>db': { passQps: 1, oneMinutePass: 900 },
  pay: { passQps: 5 },
  'pay>cart': { passQps: 1 },
  'pay>pay': { passQps: 4 },
  'pay>pay>db': { passQps: 4, oneMinutePass: 100 },
}
const LINES = [line('pay', 24), line('db', 30), line('cart', 3)]

test('divides a resource among its entrances, which are not resources even with the same name', () => {
  expect(treeOf(TREE, LINES)).toEqual(['pay 9', '-pay 8', '--db 8', '-cart 1', 'job 2', '-db 2'])
})

test('a search keeps the ancestors and descendants of a match', () => {
  expect(treeOf(TREE, LINES, 'db')).toEqual(['pay 9', '-pay 8', '--db 8', 'job 2', '-db 2'])
  expect(treeOf(TREE, LINES, 'job')).toEqual(['job 2', '-db 2'])
})

test('a tree of 6,000 levels has short keys', () => {
  const node = (at: number) => ({ id: `${at}`, parentId: `${at - 1}`, resource: `/user/${at}` })
  const tallies = treeTallies(rowsOf(Array.from({ length: 6_002 }, (_, at) => node(at))), {
    lines: [],
  })
  expect([...tallies.keys()].at(-1)?.length).toBeLessThan(30)
  expect(treeRows(tallies, {}, () => true).at(-1)?.depth).toBe(6_000)
})

test('keeps the logged failures of a client whose counters have no exceptions', () => {
  const nodes = [{ resource: 'pay', oneMinutePass: 30 }]
  expect(listOf(nodes, [line('pay', 30, { failed: 6 })])).toMatchObject([{ failedQps: 2 }])
})

function timesOf(api: object, batch: object): string[] {
  const below = (parentId: string, counters: object) => [
    { id: parentId, parentId: 'root', resource: parentId },
    { id: `${parentId}>pay`, parentId, resource: 'pay', ...counters },
  ]
  const nodes = [{ id: 'root', resource: 'root' }, ...below('api', api), ...below('batch', batch)]
  const tallies = treeTallies(rowsOf(nodes), { lines: [line('pay', 30, { responseMs: 56 })] })
  const rows = treeRows(tallies, { sort: 'resource' }, () => true)
  return rows.map(({ responseMs }) => String(responseMs))
}

test.each([
  [
    'its own time',
    { successQps: 8, averageRt: 20 },
    { successQps: 2, averageRt: 200 },
    '20 20 200 200',
  ],
  [
    'its own time, even with few calls',
    { successQps: 900, averageRt: 20 },
    { successQps: 1, averageRt: 200 },
    '20 20 200 200',
  ],
  [
    'the logged time without a recent call',
    { oneMinutePass: 8 },
    { oneMinutePass: 2 },
    '56 56 56 56',
  ],
  ['the logged time if the other is unused', { oneMinutePass: 8 }, {}, '56 56 0 0'],
])('one of two entrances of a resource has %s', (...[, api, batch, expected]) => {
  expect(timesOf(api, batch).join(' ')).toBe(expected)
})

test.each([
  ['no line', 0, 10],
  ['fewer calls than the minute', 6, 10],
  ['as many calls as the QPS counter allows', 39, 13],
  ['more calls', 40, 10],
])('a shared log with %s (%i) gives the rate %i, and the time of the counters', (...row) => {
  const [, calls, passedQps] = row
  const lines = calls > 0 ? [line('GET_/pay', calls, { responseMs: 500 })] : []
  const rows = listRows(listTallies(rowsOf([BUSY]), { lines, isShared: true }), {})
  expect(rows).toMatchObject([{ passedQps, blockedQps: 2, responseMs: 9 }])
})
