import { expect, onTestFinished, test, vi } from 'vitest'
import { loadConfig } from '../config/index.ts'
import { memoryLimitOf, ownMemoryLimit } from './memory.ts'

const MIB = 1_024 ** 2

test.for([
  ['the default heap', { heap: 4_000, machine: 64_000 }, 3_600],
  [
    'the last option for the heap',
    { heap: 320, machine: 64_000, options: '--max-old-space-size=512 --max_old_space_size=128' },
    128,
  ],
  ['a container', { heap: 4_000, machine: 1_500 }, 1_000],
  ['a container with etcd', { heap: 4_000, machine: 2_048, hasMember: true }, 1_024],
] as const)('the memory limit follows from %s', ([, { heap, machine, ...more }, limit]) => {
  const sizes = { heapBytes: heap * MIB, machineBytes: machine * MIB }
  expect(memoryLimitOf({ options: '', hasMember: false, ...sizes, ...more })).toBe(limit * MIB)
})

/** Returns the limit of a single node, if Node.js reports this limit for the container. */
function limitInContainer(containerBytes: number): number {
  const reported = vi.spyOn(process, 'constrainedMemory').mockReturnValue(containerBytes)
  onTestFinished(() => reported.mockRestore())
  const { config } = loadConfig({ flags: {}, env: {}, readFile: () => '', hostname: 'n1' })
  return ownMemoryLimit(config)
}

test('a node in a container uses two thirds of the memory limit of the container', () => {
  expect(limitInContainer(150 * MIB)).toBe(100 * MIB)
})

test('a container without a memory limit does not lower the limit of the node', () => {
  const unlimited = limitInContainer(2 ** 64)

  expect(unlimited).toBeGreaterThan(100 * MIB)
  expect(limitInContainer(0)).toBe(unlimited)
})
