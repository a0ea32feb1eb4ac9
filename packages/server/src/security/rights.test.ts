import type { AccessRule, Need } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { describeNeed, digestOf, Policy, Rights } from './rights.ts'

const RULE: AccessRule = { policy: 'pay', area: 'services', prefix: 'pay', may: 'write' }

test.each<[Omit<Need, 'may'>, string]>([
  [{ area: 'metrics', name: '' }, 'in the area metrics'],
  [{ area: 'services', name: 'pay', env: 'prod' }, 'the service "pay" in env "prod"'],
  [{ area: 'services', name: '', env: 'prod', below: 'all' }, 'every service in env "prod"'],
  [{ area: 'keys', name: 'a"b' }, 'the key "a\\"b"'],
  [{ area: 'keys', name: 'pay/', below: 'some' }, 'any key that starts with "pay/"'],
  [{ area: 'namespaces', name: 'bank', below: 'all' }, 'every namespace from "bank" down'],
  [{ area: 'coordination', name: 'jobs' }, 'the lock, election or group "jobs"'],
  [{ area: 'sentinel', name: 'shop' }, 'the Sentinel app "shop"'],
])('describes the right to read %j as "read %s"', (need, words) => {
  expect(describeNeed({ ...need, may: 'read' })).toBe(`read ${words}`)
})

test('hashes a text and its bytes alike, and another value as JSON', () => {
  const abc = 'ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad'
  expect([digestOf('abc'), digestOf(Buffer.from('abc'))]).toEqual([abc, abc])
  expect(digestOf(['a', 1])).toBe(digestOf('["a",1]'))
})

test('the digest of a policy changes with each field of a rule, except the name of the policy', () => {
  const changes = [{ area: 'keys' }, { prefix: 'p' }, { env: 'prod' }, { may: 'read' }] as const
  const digestWith = (change: Partial<AccessRule>) => new Policy([{ ...RULE, ...change }]).digest
  expect(new Set([{}, ...changes].map(digestWith)).size).toBe(5)
  expect(digestWith({ policy: 'other' })).toBe(digestWith({}))
})

test('the digest of rights depends on the set of their policies, and on further principals', () => {
  const [a, b] = [new Policy([RULE]), new Policy([{ ...RULE, prefix: 'shop' }])]
  expect(new Rights([a, b, a]).digest).toBe(new Rights([b, a]).digest)
  const all = [[a], [b], [a, b]].map((policies) => new Rights(policies))
  const digests = [...all, new Rights([a], [new Rights([b])])].map(({ digest }) => digest)
  expect(new Set(digests).size).toBe(4)
})
