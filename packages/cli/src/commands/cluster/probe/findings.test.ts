import { RegistryError, type Finding } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { faultOf, type Fault, type Place } from './faults.ts'
import { findingsOf } from './findings.ts'

const N1: Place = { label: 'n1', node: 'n1' }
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

test.each([
  ['UNABLE_TO_VERIFY_LEAF_SIGNATURE', 'certificate'],
  ['DEPTH_ZERO_SELF_SIGNED_CERT', 'certificate'],
  ['ERR_TLS_CERT_ALTNAME_INVALID', 'answer'],
])('a connection that ends with %s is a fault of the %s', (code, kind) => {
  const cause = Object.assign(new Error('No.'), { code })
  const error = new RegistryError('unavailable', 'No.', { details: { server: 'n1' }, cause })
  expect(faultOf(error, 'answer')).toEqual({ kind, reason: code })
})
