import { expect, test } from 'vitest'
import type { LeaseAttachment, LeaseFacts } from '../../catalog/index.ts'
import type { Scope } from '../rows.ts'
import { callerWith, type Right } from '../testing/set-up.ts'
import { usableLeases } from './lease-rights.ts'

const lease = (owner: string | undefined, ...held: LeaseAttachment['kind'][]): LeaseFacts => ({
  kind: 'native',
  name: '',
  owner,
  holdings: () => held.map((kind) => ({ kind, name: 'pay/a' })),
})
const ofRaftd = (owner: string | undefined): LeaseFacts => ({
  ...lease(owner),
  kind: 'raftd',
  name: 'pay/a',
})

test.for<readonly [string, LeaseFacts, readonly Right[], boolean]>([
  ['its own lease, whatever that holds', lease('team', 'key', 'lock'), [], true],
  ['the lease of another principal', lease('other'), ['write keys', 'write operator'], false],
  ['an empty lease without an owner', lease(undefined), ['write coordination a'], true],
  ['an empty lease without an owner', lease(undefined), ['read keys'], false],
  ['a lease without an owner, with a key', lease(undefined, 'key'), ['write keys pay/'], true],
  [
    'a lease without an owner, with a key',
    lease(undefined, 'key'),
    ['read keys', 'write keys db/'],
    false,
  ],
  ['a lease without an owner, with a lock', lease(undefined, 'key', 'lock'), ['write keys'], false],
  [
    'a lease without an owner, of a worker',
    lease(undefined, 'lock', 'election', 'group'),
    ['write coordination pay/'],
    true,
  ],
  ['a lease of a node', lease(undefined, 'internal'), ['write keys', 'write coordination'], false],
  ['a lease of a node', lease(undefined, 'internal'), ['write keys', 'write operator'], true],
  ['its own lease of raftd', ofRaftd('team'), ['write keys pay/'], true],
  ['its own lease of raftd', ofRaftd('team'), ['read keys pay/', 'write keys db/'], false],
  ['a lease of raftd without an owner', ofRaftd(undefined), ['write keys pay/'], true],
])('whether a caller may use %s follows from its rights (%#)', ([, facts, rights, isUsable]) => {
  const mayUse = usableLeases({ caller: callerWith(...rights) } as Scope)
  // The second answer comes from what was remembered about the rights.
  expect([mayUse(facts), mayUse(facts)]).toEqual([isUsable, isUsable])
})
