import { finished } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { withBursts, withEffects, type Row } from './combine.ts'
import { placeText } from './record.ts'

const rowOf = (name: string, more: Partial<Row> = {}): Row => ({
  id: name,
  at: 200_000,
  firstAt: 200_000,
  kind: 'machine',
  action: 'drained',
  name,
  count: 1,
  leadMs: 10_000,
  hosts: placeText([name]),
  ...more,
})
const at = (ms: number) => ({ at: 200_000 + ms, firstAt: 200_000 + ms })
const ofWeb = (more: Partial<Row>): Row =>
  rowOf('web', { kind: 'instance', env: 'e', up: 2, hosts: placeText(['m']), ...more })

test.for<[string, Partial<Row>, Partial<Row>, boolean]>([
  ['10 s later', {}, at(10_000), true],
  ['later', {}, at(10_001), false],
  ['10 s earlier', {}, at(-10_000), true],
  ['earlier', {}, at(-10_001), false],
  ['that began earlier', {}, { firstAt: 189_999 }, false],
  ['that went on later', {}, { at: 210_001 }, false],
  ['with a longer lead', {}, { leadMs: 30_000, ...at(30_000) }, true],
  ['before the lead of the machine', { leadMs: 0 }, at(-1), false],
  ['beside two events in one row', { count: 2 }, {}, false],
  ['that is repeated', {}, { repeats: 2 }, false],
  ['under two names', { hosts: placeText(['m', 'n']) }, { hosts: placeText(['m', 'n']) }, true],
  ['under another hostname', {}, { hosts: placeText(['n', 'm']) }, true],
  ['of the same author', { principal: 'ann' }, { principal: 'ann' }, true],
  ['of another author', { principal: 'ann' }, { principal: 'bob' }, false],
  ['with another action', {}, { action: 'silent' }, false],
  ['on two machines', {}, { count: 2, hosts: placeText(['m']) + placeText(['n']) }, false],
  ['with an instance on no machine', {}, { count: 2 }, false],
  ['with an outage', {}, { hadOutage: true, up: 0 }, true],
  ['with an outage that has ended', {}, { hadOutage: true }, false],
  ['with two outages', {}, { hadOutage: true, outages: 2, up: 0 }, false],
  ['with 64 instances', {}, { count: 64, hosts: placeText(['m']).repeat(64) }, true],
  ['with more', {}, { count: 65, hosts: placeText(['m']).repeat(65) }, false],
])(
  "the drain of a service %s is the effect of a machine's drain or not",
  ([, machine, web, isEffect]) => {
    const rows = finished(withEffects([rowOf('m', machine), ofWeb(web)]))

    const effects = [
      { env: 'e', service: 'web', count: web.count ?? 1, up: web.up ?? 2, at: web.at ?? 200_000 },
    ]
    expect(rows.map((row) => row.effects)).toEqual(isEffect ? [effects] : [undefined, undefined])
  },
)

test.for<[string, Partial<Row>, boolean]>([
  ['10 s earlier', at(-10_000), false],
  ['earlier', at(-10_001), true],
  ['10 s after its end', at(15_000), false],
  ['later', at(15_001), true],
  ['of another author', { principal: 'bob' }, true],
  ['of a machine with the same address', { name: 'n' }, false],
])('beside a second drain %s, the cause of a row is certain or not', ([, second, isCertain]) => {
  const rows = [rowOf('m'), rowOf('m', second), ofWeb({ at: 205_000, principal: 'ann' })]

  expect(finished(withEffects(rows)).map((row) => row.effects?.length)).toEqual(
    isCertain ? [1, undefined] : [undefined, undefined, undefined],
  )
})

test('the end of a drain takes its author from its effect, and the stored record stays', () => {
  const machine = rowOf('m', { action: 'undrained' })
  const author = { principal: 'ops', subject: '7', user: 'ann' }

  expect(finished(withEffects([machine, ofWeb({ action: 'undrained', ...author })]))).toMatchObject(
    [author],
  )
  expect(machine).toEqual(rowOf('m', { action: 'undrained' }))
})

const machines = (more: (index: number) => Partial<Row>, length = 10): Row[] =>
  Array.from({ length }, (_, index) => rowOf(`m${index}`, more(index)))

test('ten machines with the same change are one row with the sum of their effects', () => {
  const rows = machines((index) => ({
    ...at(-index * 30_000),
    holdMs: 60_000 - index,
    effects: [{ env: 'e', service: 'web', count: 1, up: 3 + index, at: 100 - index }],
  }))

  expect(finished(withBursts(rows))).toMatchObject([
    {
      name: '',
      names: 10,
      ids: ['m0', 'm1', 'm2'],
      at: 200_000,
      firstAt: -70_000,
      effects: [{ count: 10, up: 3, at: 100 }],
    },
  ])
})

test.for([
  ['drained', 1, 9],
  ['undrained', 10, 0],
] as const)('ten %s machines leave %i up', ([action, up, time]) => {
  const web = { env: 'e', service: 'web', count: 1 }
  const rows = machines((index) => ({ action, effects: [{ ...web, up: 10 - index, at: index }] }))

  expect(finished(withBursts(rows))).toMatchObject([{ effects: [{ up, at: time }] }])
})

test.for<[string, Row[]]>([
  ['nine machines', machines(() => ({}), 9)],
  ['longer pauses', machines((index) => at(-index * 30_001))],
  ['two authors', machines((index) => ({ principal: `p${index % 2}` }))],
  ['one hold among them', machines((index) => (index === 0 ? { holdMs: 60_000 } : {}))],
  ['two lengths of holds', machines((index) => ({ holdMs: 60_000 + (index % 2) * 1_000 }))],
  ['two reasons', machines((index) => ({ detail: `r${index % 2}` }))],
  ['one machine ten times', machines(() => ({ name: 'm' }))],
  ['services', machines(() => ({ kind: 'instance' }))],
  ['busy keys', machines(() => ({ kind: 'key', count: 2 }))],
  ['keys of two folders', machines((index) => ({ kind: 'key', name: `f${index % 2}/${index}` }))],
])('%s stay apart', ([, rows]) => {
  expect(finished(withBursts(rows))).toEqual(rows)
})
