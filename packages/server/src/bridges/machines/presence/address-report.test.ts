import { MACHINE_SERVICE } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { setUpPlane } from '../../../testing/instances/plane-harness.ts'
import { addressReportOf } from './address-report.ts'

const BRIDGES = { 'rollcall.bridges': '172.17.0.1/16' }
const WALL_MS = 1_800_000_000_000

function reportFor(metadata: Record<string, string>) {
  const { plane, clock, ref, shown } = setUpPlane({ wallStartMs: WALL_MS })
  const agent = ref({ service: MACHINE_SERVICE, id: 'east' })
  const facts = { addresses: [], metadata }
  clock.advanceNow(1_000)
  plane.register({ ref: agent, facts, protocol: 'native', address: '192.0.2.1' })
  clock.advanceNow(5_000)
  return addressReportOf('EAST', shown(agent) ?? expect.unreachable())
}

test('a report has both spellings of the name, and the time and source of the registration', () => {
  expect(reportFor({ addresses: '10.0.0.1' })).toMatchObject({
    hostname: 'EAST',
    id: 'east',
    atMs: WALL_MS + 1_000,
    source: '192.0.2.1',
  })
})

test.each<Record<string, string>>([
  {},
  { addresses: '' },
  { addresses: 'east.example.org' },
  { ip: '10.0.0.1' },
  { ip: '', addresses: '10.0.0.1' },
])('an agent with the metadata %j gives no report', (metadata) => {
  expect(reportFor(metadata)).toBeUndefined()
})

test.each([
  ['10.0.0.2,FD00:0::1,10.0.0.1', '10.0.0.2,fd00::1,10.0.0.1', true],
  ['172.17.0.1,10.0.0.1', '10.0.0.1', true],
  ['127.0.0.1,10.0.0.1', '127.0.0.1,10.0.0.1', true],
  ['172.17.0.1', '127.0.0.1', false],
  ['127.0.0.1', '127.0.0.1', false],
])('the addresses %s give the ip %s, and are reachable: %s', (addresses, ip, isReachable) => {
  expect(reportFor({ addresses, ...BRIDGES })).toMatchObject({ ip, isReachable })
})

test.each([
  ['10.0.0.1,fd00::1', true],
  ['10.0.0.1,172.17.0.1,FD00:0::1', true],
  ['fd00::1,10.0.0.1', false],
  ['10.0.0.1', false],
  ['10.0.0.1,fd00::1,east', false],
])('the stored ip %s lists 10.0.0.1 and fd00::1: %s', (stored, expected) => {
  const report = reportFor({ addresses: '10.0.0.1,fd00::1', ...BRIDGES })
  expect(report?.isListedIn(stored)).toBe(expected)
})

test('an empty ip does not list a machine that has only bridges', () => {
  const report = reportFor({ addresses: '172.17.0.1', ...BRIDGES })
  expect(['', '172.17.0.1'].map((stored) => report?.isListedIn(stored))).toEqual([false, true])
})
