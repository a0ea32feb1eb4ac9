import { expect, test } from 'vitest'
import { leadsToOwnMember } from './link-targets.ts'

test.for([
  // The own --raft, the address of the other member, and the two ends of the connection.
  ['0.0.0.0:7071', '127.0.0.1:7071', '127.0.0.1', '127.0.0.1', true],
  ['0.0.0.0:7071', 'node2:7071', '127.0.0.1', '127.0.1.1', true],
  ['[::]:7071', 'node2:7071', '10.0.0.1', '10.0.0.1', true],
  ['127.0.0.1:7071', '127.0.0.1:7071', '127.0.0.1', '127.0.0.1', true],
  ['0.0.0.0:7071', 'node2:7071', '10.0.0.1', '10.0.0.2', false],
  ['0.0.0.0:7071', '127.0.0.1:7072', '127.0.0.1', '127.0.0.1', false],
  ['127.0.0.2:7071', '127.0.0.3:7071', '127.0.0.1', '127.0.0.3', false],
  ['', '127.0.0.1:7071', '127.0.0.1', '127.0.0.1', false],
] as const)(
  'with --raft %s, %s (from %s to %s) is the own member: %s',
  ([raft, address, local, remote, is]) => {
    expect(leadsToOwnMember(address, { local, remote }, raft)).toBe(is)
  },
)
