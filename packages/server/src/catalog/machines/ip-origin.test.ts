import { expect, test } from 'vitest'
import { encodeJson } from '../engine/json-value.ts'
import { FAMILY, keyOfPrimary, rowKey } from '../key-schema.ts'
import { POOL_ID } from '../namespaces/namespace-record.ts'
import { encodeResource, type ResourceRow } from '../resources/resource-record.ts'
import { ViewTables } from '../view/tables.ts'
import { agentKey, withIpOrigin } from './ip-origin.ts'

const REPORTED = '10.0.0.1'
const OTHER = '10.0.0.9'
const RECORD = { id: 'PAY-1', ip: REPORTED, atMs: 5, hasNamesake: false }
const BY_USER = { isIpFromUser: true } as const

function rowOf(ip: string | undefined, more: Partial<ResourceRow> = {}, hostname = 'pay-1') {
  const properties = { hostname, ...(ip !== undefined && { ip }) }
  const place = { nsId: POOL_ID, type: 'machine', key: keyOfPrimary(hostname) }
  return { ...place, id: '1', properties, revision: 1, ...more }
}

/** The agent of `pay-1` has reported an address, and the view has the `stored` rows. */
function setUp(...stored: readonly ResourceRow[]) {
  const tables = new ViewTables()
  const put = (key: string, value: Uint8Array) =>
    tables.put({ key, value, createRevision: 1, modRevision: 7, lease: 0 })
  put(agentKey('pay-1'), encodeJson(RECORD))
  for (const row of stored) put(rowKey(FAMILY.resource, row.nsId, row), encodeResource(row))
  const isMarked = (after: ResourceRow, isByUser: boolean, before?: ResourceRow): boolean => {
    const change = { at: after, before, after, isSame: false }
    return withIpOrigin(tables, change, { isByUser }).after?.isIpFromUser === true
  }
  return { tables, agents: tables.agents, isMarked }
}

test('the table has the last report of a hostname until its key is deleted', () => {
  const { agents } = setUp()
  expect([...agents.hostnames()]).toEqual(['pay-1'])
  expect(agents.get('pay-1')).toEqual({ ...RECORD, revision: 7 })
  agents.delete(agentKey('pay-1'))
  expect([agents.get('pay-1'), ...agents.hostnames()]).toEqual([undefined])
})

test.each([
  ['the reported ip', rowOf(REPORTED), true, true],
  ["the reported ip and a user's mark", rowOf(REPORTED, BY_USER), true, false],
  ['another ip', rowOf(OTHER), false, false],
  ["the ip of another machine's agent", rowOf(REPORTED, {}, 'pay-2'), false, false],
  ['no ip and no agent', rowOf(undefined, {}, 'pay-2'), false, false],
])('the table tells the origin of a row with %s', (...[, row, hasIp, isSource]) => {
  const { agents } = setUp()
  expect([agents.hasIpOf(row), agents.isSourceOf(row)]).toEqual([hasIp, isSource])
})

test("a new ip is marked if a user writes it, unless it is the agent's last report", () => {
  const { isMarked } = setUp()
  expect(isMarked(rowOf(OTHER), true)).toBe(true)
  expect(isMarked(rowOf(OTHER), false)).toBe(false)
  expect(isMarked(rowOf(REPORTED), true, rowOf(OTHER, BY_USER))).toBe(false)
})

test('an unchanged ip keeps its origin, whoever writes the row', () => {
  const { isMarked } = setUp()
  expect(isMarked(rowOf(REPORTED), false, rowOf(REPORTED, BY_USER))).toBe(true)
  expect(isMarked(rowOf(OTHER), true, rowOf(OTHER))).toBe(false)
})

test.each([
  ['id', rowOf(OTHER, {}, 'renamed')],
  ['hostname', rowOf(OTHER, { id: '2', nsId: 'leaf' })],
])('a new row inherits the origin of its ip from a row with the same %s', (_, row) => {
  expect(setUp(rowOf(OTHER, BY_USER)).isMarked(row, false)).toBe(true)
  expect(setUp(rowOf(OTHER)).isMarked(row, true)).toBe(false)
})

test('an existing row does not inherit the origin from another row of its machine', () => {
  const { isMarked } = setUp(rowOf(OTHER))
  const inLeaf = { id: '2', nsId: 'leaf' }
  expect(isMarked(rowOf(OTHER, inLeaf), true, rowOf(REPORTED, inLeaf))).toBe(true)
})

test.each([
  ['a delete', undefined],
  ['a machine without an ip', rowOf(undefined)],
  ['a resource of another type', rowOf(OTHER, { type: 'alarm' })],
])('%s gets no mark', (_, after) => {
  const change = { at: rowOf(OTHER), before: undefined, after, isSame: false }
  expect(withIpOrigin(setUp().tables, change, { isByUser: true })).toBe(change)
})
