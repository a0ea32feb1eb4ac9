import { expect, test } from 'vitest'
import { describeMemory, type MemoryContents } from './describe-memory.ts'

const MIB = 1_024 ** 2
const NODE = { node: 'n1', limitBytes: 200 * MIB, level: 'data' } as const
const EMPTY: MemoryContents = {
  keys: 0,
  keyBytes: 0,
  largeValueBytes: 0,
  historyBytes: 0,
  resourceBytes: 0,
  sentinelBytes: 0,
  holders: 0,
  coordinationBytes: 0,
  instances: 0,
  storedBytes: 100 * MIB,
}

test('says what is refused, what fills the memory, and what to delete', () => {
  const contents = { ...EMPTY, keys: 1_200, keyBytes: 90 * MIB, resourceBytes: 10 * MIB }
  expect(describeMemory({ ...NODE, level: 'instances' }, ['data', 'instances'], contents)).toBe(
    'The node n1 has reached 75 % of its memory limit of 200 MiB, so it refuses new keys and resources, and new instances. It holds 1,200 keys with 90 MiB and 10 MiB of resources; delete keys that are no longer needed, or give the nodes more memory.',
  )
})

test('says that the history stops, if there is one', () => {
  expect(describeMemory(NODE, ['data'], { ...EMPTY, historyBytes: 1 })).toMatch(
    /more memory\. From 50 % on, the history of keys records no changes\.$/,
  )
})

test('does not advise deleting if the node holds little', () => {
  const contents = { ...EMPTY, keys: 10, keyBytes: 9 * MIB, instances: 3 }
  expect(describeMemory({ ...NODE, level: 'high' }, [], contents)).toBe(
    'The node n1 has reached 40 % of its memory limit of 200 MiB, and from 50 % on it refuses new keys and resources. It holds little data, so deleting data would not help; give the node more memory.',
  )
})

test.for<readonly [Partial<MemoryContents>, string]>([
  [{ keys: 60_000, keyBytes: MIB }, '60,000 keys with 1 MiB; delete keys'],
  [{ holders: 40_000 }, '40,000 leases and sessions; end the leases'],
  [{ historyBytes: 40 * MIB }, '40 MiB of earlier versions of keys; keep fewer'],
  [{ resourceBytes: 40 * MIB }, '40 MiB of resources; delete resources'],
  [{ sentinelBytes: 40 * MIB }, '40 MiB of Sentinel rules; delete rules'],
  [{ coordinationBytes: 40 * MIB }, '40 MiB of locks and worker groups; delete groups'],
  [{ instances: 20_000, storedBytes: 0 }, '20,000 instances; cancel instances'],
  // These instances have large metadata, or the memory would be smaller.
  [{ instances: 900, keys: 1, keyBytes: 11 * MIB }, '900 instances and 1 key with 11 MiB; cancel'],
  [{ instances: 900, keys: 1, keyBytes: 45 * MIB }, '1 key with 45 MiB; delete keys'],
])('names the parts that matter: %j', ([contents, text]) => {
  expect(describeMemory(NODE, ['data'], { ...EMPTY, ...contents })).toContain(`It holds ${text}`)
})
