import { CHECKS, RegistryError, type CheckName, type Finding } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { faultOf, type FailureKind, type Fault, type OmissionKind, type Place } from './faults.ts'
import { findingsOf } from './findings.ts'

const N1: Place = { label: 'n1', node: 'n1' }
const N2: Place = { label: 'n2', node: 'n2' }
const N10: Place = { label: 'n10', node: 'n10' }
const BALANCER: Place = { label: 'balancer', node: undefined }

function noMajority(at: Place): Fault {
  return { at, ...faultOf(new RegistryError('quorum_lost', 'Remove a member.'), 'large') }
}

test('one failure at all addresses is one finding, without the advice of the error', () => {
  const { risks } = findingsOf([N1, N10, BALANCER].map(noMajority), [])
  expect(risks).toEqual([
    expect.stringContaining('could not use the catalog at balancer, n1 and n10 (quorum_lost)'),
  ])
  expect(risks[0]).not.toMatch(/remove|delete/i)
})

test('a known cause explains only the nodes that it names, and only its own effects', () => {
  const message = 'The catalog accepts no writes at n10.'
  const known: Finding = { check: 'etcd', affects: ['catalog'], nodes: [], message }
  const large: Fault = { kind: 'large', at: N10, reason: 'timed out' }
  expect(findingsOf([...[N1, N10, BALANCER].map(noMajority), large], [known])).toEqual({
    risks: [expect.stringContaining('at n1 (quorum_lost)'), expect.stringContaining('MTU')],
    notes: ['The probe failed at balancer and n10, which the findings of "catalog" can explain.'],
  })
})

test('another option than the env does not explain different envs', () => {
  const risksWith = (key: string): readonly string[] => {
    const message = `The nodes have different options: ${key} is "a" on n1, but "b" on n10.`
    const known: Finding = { check: 'options', affects: [], nodes: [], message }
    return findingsOf([{ kind: 'env', at: N1, reason: '"a"' }], [known]).risks
  }
  expect([risksWith('env').length, risksWith('dnsDomain').length]).toEqual([0, 1])
})

test.each(['not_ready', 'shutting_down', 'forbidden', 'rate_limited'] as const)(
  '%s is a note',
  (code) => {
    const fault = { at: N1, ...faultOf(new RegistryError(code, 'No.'), 'write') }
    expect(findingsOf([fault], [])).toEqual({ risks: [], notes: [expect.stringContaining(code)] })
  },
)

test.each<[FailureKind, string, CheckName[]]>([
  ['answer', 'got no answer to a small request at n1', ['peers']],
  ['certificate', 'does not trust the certificate of n1', ['certificates']],
  ['proxy', 'without an error of the registry at n1', []],
  ['write', 'could not use the catalog at n1', ['catalog']],
  ['large', 'of several kilobytes at n1', []],
  ['stale', 'than it had just written at n1', []],
  ['separate', 'did not find its key at n1', ['catalog', 'peers']],
  ['full', 'refused a write of the probe at n1', ['disk', 'etcd', 'instances', 'memory']],
  ['register', 'could not register and read an instance at n1', []],
  ['replication', 'did not find its instance at n1', ['instances', 'peers']],
  ['dns', 'A DNS query of the probe failed at n1', []],
  ['grpc', 'of a Nacos client failed at n1', []],
])(
  'a fault of the kind "%s" is a risk, unless a related check explains it',
  (kind, text, related) => {
    const faults = [{ kind, at: N1, reason: 'why' }]
    expect(findingsOf(faults, [])).toEqual({
      risks: [expect.stringContaining(`${text} (why)`)],
      notes: [],
    })
    const explains = (check: CheckName): boolean =>
      findingsOf(faults, [{ check, affects: [], nodes: ['n1'], message: '' }]).risks.length === 0
    expect(CHECKS.filter(explains).toSorted()).toEqual(related)
  },
)

test.each<[OmissionKind, string]>([
  ['unreachable', 'at its advertised address'],
  ['untrusted', 'must not get the token unasked'],
  ['unfinished', 'the time was over'],
  ['dns_refused', 'refuses queries from this machine'],
  ['port_unknown', 'the port is unknown'],
  ['port_private', 'that this machine does not reach'],
  ['port_unforwarded', 'at an address in --server'],
])('an omission of the kind "%s" is a note', (kind, text) => {
  expect(findingsOf([{ kind, at: N1, reason: 'why' }], [])).toEqual({
    risks: [],
    notes: [expect.stringContaining(`${text}: n1 (why).`)],
  })
})

test('lists the reasons and the sources of missing data once, and a source may explain the fault', () => {
  const missing = (at: Place, from: Place, reason: string): Fault => {
    return { kind: 'replication', at, from, reason }
  }
  const faults = [missing(N1, N10, 'b'), missing(N1, N2, 'a'), missing(N1, N2, 'b')]
  expect(findingsOf([missing(N2, N1, 'a'), ...faults.toReversed()], []).risks).toEqual([
    expect.stringContaining('at n1 (a; b; written at n10 and n2) and n2 (a; written at n1),'),
  ])
  const known: Finding = { check: 'peers', affects: [], nodes: [], message: 'See (n2:7070), too.' }
  expect(findingsOf(faults, [known]).risks).toEqual([
    expect.stringContaining('at n1 (b; written at n10),'),
  ])
})
