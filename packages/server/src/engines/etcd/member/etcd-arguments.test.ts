import { MEMBER_ARGUMENT } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { etcdArguments } from './etcd-arguments.ts'

const SETTINGS = {
  name: 'n1',
  folder: '/m',
  listen: 'a:1',
  advertise: 'a:1',
  hasTls: false,
  quotaBytes: 1,
}

test.each([
  ['3.4.23', true],
  ['3.5.16', false],
])(
  'passes --pre-vote only to the release in which it is off by default (%s)',
  (version, isPassed) => {
    const args = etcdArguments({ ...SETTINGS, version }, { kind: 'restart' })
    expect(args.includes('--pre-vote=true')).toBe(isPassed)
  },
)

test.each([
  ['3.4.23', []],
  ['3.5.13', []],
  ['3.5.14', ['--experimental-snapshot-catchup-entries=2048']],
  ['3.6.18', ['--snapshot-catchup-entries=2048']],
])('limits the entries for lagging members only in a release that can (%s)', (version, passed) => {
  const memory = { nodeLimitBytes: 2 ** 29, machineBytes: 2 ** 30 }
  const args = etcdArguments({ ...SETTINGS, version, memory }, { kind: 'restart' })
  expect(args.filter((one) => one.includes('catchup'))).toEqual(passed)
})

test('only a copy of a database takes a snapshot after few entries', () => {
  const settings = { ...SETTINGS, version: '3.6.17' }
  expect(etcdArguments(settings, { kind: 'copy', token: 't' })).toContain('--snapshot-count=100')
  expect(etcdArguments(settings, { kind: 'restart' })).not.toContain('--snapshot-count=100')
})

test('a member has the argument by which agents recognize its raft port', () => {
  const member = { name: 'n1', folder: '/m', listen: 'n1:1', advertise: 'n1:1', hasTls: false }
  const settings = { ...member, quotaBytes: 1, version: '3.6.17' }
  expect(etcdArguments(settings, { kind: 'restart' })).toContain(`--${MEMBER_ARGUMENT}`)
})
