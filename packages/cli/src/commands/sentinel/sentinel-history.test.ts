import { expect, test } from 'vitest'
import { DayFolder } from '@rollcall/server/testing'
import { openRegistry } from '../../testing/registry.ts'
import { run } from '../../testing/run.ts'
import { refusal, standIn } from '../../testing/stand-in.ts'

const METRICS = ['sentinel', 'metrics', 'shop', '--since']

test('shows stored calls by resource and by step, with the changes of rules', async () => {
  using folder = new DayFolder()
  await using s = await openRegistry({ sentinelHistory: { store: folder.path } })
  const metrics = (line: string) => s.run([...METRICS, ...line.split(' ')])
  expect((await metrics('1d')).err).toEqual([expect.stringContaining('no machines and no rules')])
  const { clock } = s.t.catalog
  const atMs = Date.parse('2026-12-24T10:00:00Z')
  clock.bendWall(atMs + 5_000 - clock.wallMs())
  await s.run(['sentinel', 'rules', 'set', 'shop', 'flow'], {
    input: '- {resource: /pay, count: 5}',
  })
  expect((await metrics('1d')).err).toEqual([expect.stringContaining('No such calls are stored')])
  clock.bendWall(60_000)
  folder.add(atMs, { pass: 9, success: 9, averageMs: 2 })
  folder.add(atMs + 10_000, { pass: 5, block: 4, success: 5, averageMs: 2 })
  folder.add(atMs, { resource: 'cart' })
  const change = String.raw`flow rules of /pay, revision \d+$`
  expect(await metrics('1d --limit 1')).toMatchObject({
    code: 0,
    out: [
      'RESOURCE  PASSED  BLOCKED  FAILED  RESPONSE MS',
      '/pay      14      4        0       2.0',
      '',
      'TIME                  CHANGE',
      expect.stringMatching(`^2026-12-24T10:00:05Z  ${change}`),
    ],
    err: [expect.stringContaining('Shows 1 of 2 resources')],
  })
  expect((await metrics('1h --resource /pay')).out).toEqual([
    'TIME                  PASSED  BLOCKED  FAILED  RESPONSE MS  CHANGE',
    '2026-12-24T10:00:00Z  9       0        0       2.0',
    expect.stringMatching(`^2026-12-24T10:00:05Z {40}${change}`),
    '2026-12-24T10:00:10Z  5       4        0       2.0',
  ])
  expect(JSON.parse((await metrics('7d --search CA --json')).text)).toMatchObject({ total: 1 })
  expect((await metrics('32d')).err).toEqual([
    '--since: The time range of a history must be from 1m to 31d.',
  ])
})

test.each([
  ['--resource /checkout', { source: 'query', stored: ['__other__'] }, 'count as __other__'],
  ['--search check', { source: 'query', stored: ['__other__'] }, 'count as __other__'],
  ['--resource /checkout', { source: 'query', stored: ['/pay'] }, 'Other resources have calls'],
  ['--resource /checkout', { source: 'folder', stored: ['__other__'] }, 'Other resources have'],
  ['--resource /checkout', { source: 'query', stored: [] }, '"rollcall sentinel fetch" runs'],
])('says why %s finds no calls in %j', async (filter, { source, stored }, advice) => {
  await using node = await standIn(({ target }) => {
    const { pathname, searchParams } = new URL(target, 'http://node')
    if (pathname.endsWith('activity')) return refusal(404, 'route_not_found')
    if (!pathname.endsWith('history')) return { status: 200, body: { machines: [{}], rules: [] } }
    const wanted = searchParams.get('resource') ?? searchParams.get('search') ?? ''
    const total = stored.filter((name) => name.includes(wanted)).length
    const empty = { points: [], resources: [], changes: [], lostSeconds: 0 }
    return { status: 200, body: { app: 'shop', source, from: 0, total, ...empty } }
  })
  const { code, err } = await run([...METRICS, '1h', ...filter.split(' '), '--server', node.url])
  expect([code, err]).toEqual([0, [expect.stringContaining(advice)]])
})

test('asks until the sums are whole, and reports lost seconds and shared logs', async () => {
  const changes = [
    { at: 0, kind: 'flow', revision: 3, principal: 'ann', resources: 'a b c d e f'.split(' ') },
  ]
  const body = { source: 'query', points: [], resources: [], total: 1, changes, lostSeconds: 36 }
  const missing = [
    { machine: 'a:1', reason: 'it is down' },
    { machine: 'a:2', reason: 'its log is shared', sharedLog: true },
  ]
  const slow = { ...body, incomplete: 'Slow.' }
  const answers = [slow, slow, body, { missing }]
  await using node = await standIn(() => ({ status: 200, body: answers.shift() }))
  const { code, text, err } = await run([...METRICS, '1h', '--server', node.url])
  expect([code, answers]).toEqual([0, []])
  expect(text).toContain('flow rules of a, b, c, d, e and 1 more, revision 3 by ann')
  expect(err.join('\n')).toMatch(/Slow\. Waiting.*\n.*\na:2: its log is shared\n.*omit 36 seconds/)
})

test.each([
  [{ status: 200, body: { source: 'none' } }, '--sentinel-store DIR'],
  [refusal(404, 'route_not_found'), 'a release before 0.5.0'],
  [refusal(424, 'store_failed', 'The store is away.'), 'The store is away.'],
])('explains why a node has no history, after one request: %#', async (answer, advice) => {
  await using first = await standIn(() => answer)
  await using second = await standIn(() => answer)
  const { code, err } = await run([...METRICS, '1h', '--server', `${first.url},${second.url}`])
  expect([code, first.seen.length + second.seen.length]).toEqual([1, 1])
  expect(err).toEqual([expect.stringContaining(advice)])
})
