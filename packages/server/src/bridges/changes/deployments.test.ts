import { expect, test } from 'vitest'
import { setUpRecording } from './testing/set-up.ts'

const IDS = ['a', 'b', 'c']

test.for(['in place', 'new ones first', 'old ones first', 'all stop first'] as const)(
  'a deployment is one row, and its outage another: %s',
  async (way) => {
    await using t = await setUpRecording()
    for (const id of IDS) t.register({ id }, { version: '1' })
    if (way === 'all stop first') for (const id of IDS) t.plane.cancel(t.ref({ id }))
    t.run(100)
    for (const id of IDS) {
      if (way === 'old ones first') t.plane.cancel(t.ref({ id }))
      t.register({ id: way === 'in place' ? id : `${id}2` }, { version: '2' })
      if (way === 'new ones first') t.plane.cancel(t.ref({ id }))
    }

    expect(await t.told()).toEqual([
      'web 3 instances registered with version 1',
      ...(way === 'all stop first' ? ['web 3 instances deregistered; no instance is up'] : []),
      `web deployed 2 in place of 1; 3 of 3 instances${way === 'all stop first' ? '; this ended an outage' : ''}`,
    ])
  },
)

test('the return to the earlier version is another deployment, and a canary is none', async () => {
  await using t = await setUpRecording()
  for (const version of ['1', '2', '1']) t.register({}, { version })
  t.register({ id: 'canary' }, { version: '3' })
  t.plane.cancel(t.ref({ id: 'canary' }))

  expect(await t.told()).toEqual([
    'web a registered with version 1',
    'web deployed 2 in place of 1; 1 of 1 instance',
    'web deployed 1 in place of 2; 1 of 1 instance',
    'web canary registered with version 3',
    'web canary deregistered',
  ])
})

const STATUSES: Record<string, 'starting' | 'down'> = { '~': 'starting', '!': 'down' }

/** `+a1` registers `a` with version 1, `~a1` as `starting` and `!a1` as `down`. `-a` deregisters it. */
async function rowsAfter(before: string, steps: string): Promise<string[]> {
  await using t = await setUpRecording()
  const run = (text: string) => {
    for (const [sign = '', id = '', version = ''] of text.split(' ')) {
      t.run(100)
      if (sign === '-') t.plane.cancel(t.ref({ id }))
      else t.register({ id }, { version, status: STATUSES[sign] ?? 'up', ttlMs: 3_600_000 })
    }
  }
  run(before)
  t.run(700_000)
  const since = t.clock.wallMs()
  run(steps)
  return (await t.told({ since })).map((line) => line.slice('web '.length))
}

test.for<[string, string, string, string[]]>([
  [
    'a canary that has left',
    '+a1 +b1',
    '+c2 -c -a -b',
    [
      'c registered with version 2',
      'c deregistered',
      '2 instances deregistered; no instance is up',
    ],
  ],
  [
    'fewer new instances',
    '+a1 +b1 +c1',
    '+x2 -a -b -c',
    ['deployed 2 in place of 1; 1 of 1 instance; 3 old instances removed'],
  ],
  [
    'the same, old ones first',
    '+a1 +b1 +c1',
    '-a -b +x2',
    ['deployed 2 in place of 1; 1 of 2 instances; 2 old instances removed'],
  ],
  [
    'new ones that do not start',
    '+a1',
    '~x2 -a',
    ['deployed 2 in place of 1; 1 of 1 instance; no instance is up'],
  ],
  [
    'new ones that start late',
    '+a1',
    '~x2 ~y2 -a +x2',
    ['deployed 2 in place of 1; 2 of 2 instances; 1 up; no instance was up for a time'],
  ],
  [
    'the same, in place',
    '+a1',
    '~a2 +a2',
    [
      'a changed to starting; no instance is up',
      'deployed 2 in place of 1; 1 of 1 instance; no instance was up for a time',
    ],
  ],
  [
    'a start in an outage',
    '+a1 -a',
    '~x1 +x1',
    ['x registered with version 1; this ended an outage'],
  ],
  [
    'a new instance that ends an outage',
    '+a1',
    '!a1 ~b1 +b1',
    ['a went down; no instance is up', 'b registered with version 1; this ended an outage'],
  ],
  [
    'two outages in a row',
    '+a1 +b1',
    '~a1 !b1 +a1 !a1',
    [
      'a changed to starting',
      'a up again; this ended an outage',
      '2 instances went down; 2 outages; no instance is up',
    ],
  ],
  ['a start after the pause', '~a1 ~b1', '+a1 +b1', ['a up again']],
  [
    'restarts of two versions',
    '+a1 +b2',
    '-a +a1 -b +b2',
    [
      'a deregistered',
      'a registered with version 1',
      'b deregistered',
      'b registered with version 2',
    ],
  ],
  [
    'the same, several at once',
    '+a1 +b1 +c2 +d2',
    '-a -b +a1 +b1 -c',
    ['2 instances deregistered', '2 instances registered with version 1', 'c deregistered'],
  ],
  [
    'the same, new ones first',
    '+a1 +b2',
    '+x1 -a +y2 -b',
    [
      'x registered with version 1',
      'a deregistered',
      'y registered with version 2',
      'b deregistered',
    ],
  ],
  [
    'a restart before a canary',
    '+a1 +b1',
    '-a +a1 +c2',
    ['a deregistered', 'a registered with version 1', 'c registered with version 2'],
  ],
  [
    'a restart beside a canary',
    '+a1 +b1',
    '+c2 -a +a1 -c',
    [
      'c registered with version 2; 1 deregistration of another version meanwhile',
      'a registered with version 1',
      'c deregistered',
    ],
  ],
  [
    'a new instance that is replaced during a deployment',
    '+a1 +b1',
    '-a +x2 -b -x +y2 +z2',
    [
      'x deregistered; no instance is up',
      'y registered with version 2; this ended an outage',
      'deployed 2 in place of 1; 2 of 2 instances',
    ],
  ],
  [
    'the rest of a deployment',
    '+a2 +b2 +c1',
    '+c2',
    ['deployed 2 in place of 1; 3 of 3 instances'],
  ],
  [
    'an outage during a start',
    '+a1',
    '~b1 -a +b1',
    [
      'a deregistered; no instance is up',
      'b registered with version 1',
      'b up again; this ended an outage',
    ],
  ],
  [
    'a rollback that has begun',
    '+a1 +b1 +c1',
    '+x2 -a +y2 -b +a1',
    ['deployed 2 in place of 1; 2 of 3 instances', 'a registered with version 1'],
  ],
  [
    'a start beside an arrival',
    '~a1',
    '~b1 +a1',
    ['b registered with version 1; no instance is up', 'a up again'],
  ],
  [
    'a deployment that goes on after a restart',
    '+a1 +b1',
    '+x2 -a +a1 +y2 -a -b',
    ['a registered with version 1', 'deployed 2 in place of 1; 2 of 2 instances'],
  ],
  [
    'a new instance that crashes, and returns with new ids',
    '+a1 +b1 +c1',
    '-a +x2 -x +y2 -y +z2',
    ['2 instances deregistered', 'deployed 2 in place of 1; 1 of 3 instances'],
  ],
  [
    'the same, with its id',
    '+a1 +b1 +c1',
    '-a +x2 -x +x2',
    ['x deregistered', 'deployed 2 in place of 1; 1 of 3 instances; 2 times'],
  ],
  [
    'a scale-up beside a canary',
    '+a1',
    '+c2 +b1 -c',
    ['c registered with version 2', 'b registered with version 1', 'c deregistered'],
  ],
  [
    'a whole rollback',
    '+a1',
    '+x2 -a +a1 -x',
    ['deployed 2 in place of 1; 1 of 1 instance', 'deployed 1 in place of 2; 1 of 1 instance'],
  ],
  [
    'a restart after a deployment',
    '+a1 +b1',
    '+a2 +b2 -a ~a2 +a2',
    ['deployed 2 in place of 1; 2 of 2 instances', 'a deregistered', 'a registered with version 2'],
  ],
  [
    'a crash loop',
    '+a1 +b1',
    '-a +a1 -a +a1',
    ['a deregistered; 2 times', 'a registered with version 1; 2 times'],
  ],
  [
    'a deployment after an outage',
    '+a1 +b1',
    '-a -b +a1 +b1 -a +x2 -b +y2',
    [
      '2 instances registered with version 1; this ended an outage',
      '2 instances deregistered; 3 times; no instance was up for a time',
      'deployed 2 in place of 1; 2 of 2 instances',
    ],
  ],
  [
    'a deployment after a restart of that instance',
    '+a1',
    '-a +a1 -a +x2 -x ~a1 +a1',
    [
      'a registered with version 1; this ended an outage',
      'a deregistered; 2 times; 2 outages; no instance is up',
      'deployed 2 in place of 1; 1 of 1 instance; this ended an outage',
      'x deregistered; no instance is up',
      'deployed 1 in place of 2; 1 of 1 instance; no instance was up for a time',
    ],
  ],
])('tells the truth about %s', async ([, before, steps, rows]) => {
  expect(await rowsAfter(before, steps)).toEqual(rows)
})

test('a new instance that falls silent does not count as deployed, until it returns', async () => {
  await using t = await setUpRecording()
  for (const id of IDS) t.register({ id }, { version: '1', ttlMs: 3_600_000 })
  t.plane.cancel(t.ref({ id: 'a' }))
  t.register({ id: 'x' }, { version: '2', ttlMs: 10_000 })
  t.run(60_000)
  t.register({ id: 'y' }, { version: '2' })
  expect((await t.told()).at(-1)).toMatch(/1 of 3 instances$/)

  t.register({ id: 'x' }, { version: '2' })
  t.plane.cancel(t.ref({ id: 'b' }))
  expect((await t.told()).at(-1)).toMatch(/^web deployed 2 in place of 1; 2 of 3 instances/)
})

test('the end of a restart updates its row', async () => {
  await using t = await setUpRecording()
  const start = (status: 'starting' | 'up', session: number) => {
    for (const id of IDS)
      t.plane.register({ ref: t.ref({ id }), facts: { addresses: [], status }, session })
  }
  const session = t.clock.wallMs()
  start('up', session - 1)
  start('starting', session)
  t.run(100)
  start('up', session)

  expect((await t.told()).slice(1)).toEqual([
    'web 3 instances restarted; no instance was up for a time',
  ])
})
