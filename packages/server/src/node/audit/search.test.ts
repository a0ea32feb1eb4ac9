/** The search of the audit log, from the files of several nodes to the joined pages. */

import { appendFile, mkdtemp, rename, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { storedName, type AuditPage, type ClusterAuditQuery } from '@rollcall/protocol'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { ClusterAudit } from '../../bridges/index.ts'
import { Audit, type AuditEvent, type AuditWriter } from '../../security/index.ts'
import { LinkedShares } from '../../testing/instances/linked-shares.ts'
import { AuditFiles } from './audit-files.ts'
import { fieldsOf, startOf } from './line.ts'

type Written = readonly [timeMs: number, event: Partial<AuditEvent>]

const PUT = { principal: 'pay', by: 'token', operation: 'catalog.kv.put', result: 'ok' }
const textOf = (node: string, lines: readonly Written[]) =>
  lines.map(([timeMs, event]) => startOf(timeMs, node) + fieldsOf({ ...PUT, ...event })).join('')
const named = (node: string, times: readonly number[]) =>
  times.map((timeMs, at): Written => [timeMs, { name: `${node}${at}` }])
const namesOf = ({ lines }: Pick<AuditPage, 'lines'>) => lines.map(({ name }) => name).join(' ')

/** The first node gets the requests. */
async function setUp(logs: Record<string, readonly Written[] | 'off' | 'hangs' | 'lost'>) {
  const folder = await mkdtemp(join(tmpdir(), 'rollcall-audit-'))
  onTestFinished(() => rm(folder, { recursive: true }))
  const [linked, clock] = [new LinkedShares(), new FakeClock()]
  const members = Object.entries(logs).map(([id, log]) => ({
    id,
    replacedBy: undefined,
    state: log === 'lost' ? ('lost' as const) : ('alive' as const),
  }))
  const nodes: ClusterAudit[] = []
  for (const [node, lines] of Object.entries(logs)) {
    let log: AuditWriter | undefined
    if (lines === 'hangs') log = { write: () => {}, search: () => new Promise(() => {}) }
    if (typeof lines !== 'string') {
      await writeFile(join(folder, node), textOf(node, lines))
      const files = await AuditFiles.open(join(folder, node), 2 ** 30)
      log = { write: () => {}, search: (search) => files.search(search) }
    }
    const audit = new Audit({ log, refusals: { inc: () => {} }, hasPrincipals: true })
    const cluster = { members: () => members }
    nodes.push(new ClusterAudit({ node, audit, shares: linked.add(node), cluster, clock }))
  }
  const read = (query: ClusterAuditQuery = {}) => (nodes[0] as ClusterAudit).read(query)
  const rest = async ({ next }: Pick<AuditPage, 'next'>, limit: number): Promise<AuditPage[]> => {
    if (next === null) return []
    const page = await read({ limit, cursor: next })
    return [page, ...(await rest(page, limit))]
  }
  return { read, rest, linked, clock, pathOf: (node: string) => join(folder, node) }
}

test.each([1, 2, 3, 100])(
  'pages of %i have each line once, despite equal times, a clock that was set back and new lines',
  async (limit) => {
    const t = await setUp({ a: named('a', [1, 5, 5, 5, 9]), b: named('b', [7, 8, 2, 5]), c: [] })
    const first = await t.read({ limit })
    await rename(t.pathOf('a'), `${t.pathOf('a')}.old`)
    await appendFile(t.pathOf('a'), textOf('a', named('new', [5, 10])))
    const pages = [first, ...(await t.rest(first, limit))]
    expect(pages.map(namesOf).join(' ')).toBe('a4 a3 a2 a1 b3 b2 b1 b0 a0')
    expect(pages).toHaveLength(Math.ceil(9 / limit))
  },
)

test('a page goes on by time if its next line has moved', async () => {
  const t = await setUp({ a: named('a', [1, 2, 3, 4]) })
  const first = await t.read({ limit: 2 })
  await writeFile(t.pathOf('a'), textOf('a', named('a', [1, 2, 3, 4]).slice(1)))
  expect((await t.rest(first, 2)).map(namesOf)).toEqual(['a1'])
})

test('long lines shorten a page, and keep their order', async () => {
  const long = (timeMs: number): Written => [timeMs, { name: `${timeMs}`, id: '订'.repeat(900) }]
  const times = Array.from({ length: 900 }, (_, at) => at + 1)
  const t = await setUp({ a: [[0, { name: '0' }]], b: times.map(long) })
  await appendFile(t.pathOf('b'), Buffer.from([0xff, 0xe8, 0x0a]))
  const first = await t.read({ limit: 1_000 })
  const pages = [first, ...(await t.rest(first, 1_000))]
  expect(pages).toHaveLength(2)
  expect(pages.map(namesOf).join(' ')).toBe([0, ...times].reverse().join(' '))
})

test('names the nodes whose lines are missing, and takes them up on a later page', async () => {
  const t = await setUp({ a: named('a', [2, 4, 6]), b: named('b', [1, 3]), c: 'off', d: 'lost' })
  t.linked.silent.add('b')
  const first = await t.read({ limit: 2 })
  expect([namesOf(first), first.complete]).toEqual(['a2 a1', false])
  expect(first.nodes).toEqual([
    { id: 'a' },
    { id: 'b', failure: 'The node b is not available.' },
    { id: 'c', failure: expect.stringMatching(/^The node c has no audit log; start it/) },
    { id: 'd', failure: 'The node d is not reachable.' },
  ])
  t.linked.silent.clear()
  expect((await t.rest(first, 2)).map(namesOf)).toEqual(['b1 a0', 'b0'])
})

test('names a node whose release would ignore the filter for refusals', async () => {
  const t = await setUp({ a: named('a', [1]), b: [] })
  const found = [{ line: { ...PUT, name: 'b0' }, place: [0, 0, 0, 0] }]
  t.linked.add('b').topic('audit', 1_000, () => ({ found }))
  expect(namesOf(await t.read())).toBe('a0 b0')
  const { lines, nodes } = await t.read({ refused: true })
  expect([lines, nodes[1]?.failure]).toEqual([[], expect.stringContaining('another release')])
})

test('gives up a disk that hangs', async () => {
  const t = await setUp({ a: 'hangs', b: 'off' })
  const reading = t.read()
  await t.clock.advance(6_000)
  expect((await reading).nodes[0]?.failure).toMatch(/^The node a has not searched .* within 6 s/)
})

test('fails if no node has a file, or for a cursor of another list', async () => {
  const t = await setUp({ a: 'off', b: 'off' })
  await expect(t.read()).rejects.toMatchObject({ code: 'precondition_failed' })
  for (const text of ['x', '[]', '[["a",[1,1,-1,1]]]', '[["a",[1e20,1,1,1]]]', '[["a",[1]]]']) {
    const cursor = Buffer.from(text).toString('base64url')
    await expect(t.read({ cursor })).rejects.toMatchObject({ code: 'invalid_argument' })
  }
})

const EVENTS: readonly Partial<AuditEvent>[] = [
  { name: 'web', subject: 'u-17@company', user: 'Alice.Ü@example.org' },
  { name: 'web/a', principal: 'payroll', token: 'ci' },
  { name: 'we', operation: 'catalog.kv.deletePrefix' },
  { name: 'we', operation: 'catalog.txn', action: 'delete' },
  { name: 'web', operation: 'instances.cancel', env: 'prod' },
  { name: 'web', operation: 'instances.cancel', env: 'test' },
  { name: 'web-2', operation: 'instances.cancel', env: 'prod' },
  { name: storedName('订单 v2'), operation: 'instances.cancel', env: 'prod' },
  { name: 'web/db', operation: 'catalog.resources.merge' },
  { name: 'pool', to: 'web/db/eu', operation: 'catalog.resources.move' },
  { name: 'web', to: 'web', operation: 'catalog.namespaces.change' },
  { name: 'web', operation: 'catalog.namespaces.delete' },
  { name: 'web', operation: 'catalog.locks.enter' },
  { name: 'a"b\\(', operation: 'POST /x', needs: 'keys:write', result: 'forbidden' },
  { name: 'forbidden', result: 'not_found' },
  { operation: 'various', result: 'unauthenticated' },
]

test.each<[ClusterAuditQuery, number[]]>([
  [{ person: 'alice.ü' }, [0]],
  [{ person: 'u-17@' }, [0]],
  [{ person: 'CI' }, [1]],
  [{ person: 'roll' }, [1]],
  [{ person: 'web' }, []],
  [{ principal: 'payroll' }, [1]],
  [{ principal: 'roll' }, []],
  [{ name: 'web/' }, [1, 8, 9]],
  [{ name: '订单' }, [7]],
  [{ name: 'a"b\\(', area: 'keys' }, [13]],
  [{ name: 'web', area: 'keys' }, [0, 2]],
  [{ name: 'web', area: 'services', env: 'prod' }, [4]],
  [{ name: 'web/db', area: 'namespaces' }, [8, 9, 11]],
  [{ area: 'services' }, [4, 5, 6, 7]],
  [{ refused: true }, [13, 15]],
  [{ refused: true, area: 'keys' }, [13]],
  [{ refused: false, since: 14 }, [14, 15]],
  [{ since: 3, until: 5 }, [3, 4, 5]],
  [{ since: 5, name: 'web-' }, [6]],
])('%j finds the lines %j', async (query, wanted) => {
  const t = await setUp({ a: 'off', b: EVENTS.map((event, at) => [at, event]) })
  const { lines } = await t.read(query)
  expect(lines.map(({ time }) => Date.parse(time)).reverse()).toEqual(wanted)
})
