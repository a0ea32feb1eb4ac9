import { Child, ROOT } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'

/** Later versions of Node.js have no option for this behaviour. */
const LAST_MAJOR = 24

test('with the options of a node, V8 collects young garbage while it marks the heap', async () => {
  // A small young generation fills many times before the main thread alone has marked the heap.
  const options = ['--max-semi-space-size=1', '--no-concurrent-marking']
  await using child = new Child({ args: [...options, `${ROOT}tests/src/support/growing-heap.mjs`] })
  await child.succeed()
  const collections = child.stdout.join(' ')

  expect(collections).toContain('full')
  expect(collections.includes('marking young')).toBe(
    Number.parseInt(process.versions.node, 10) <= LAST_MAJOR,
  )
})

test('V8 runs no full collection while the heap grows by an announced load', async () => {
  await using child = new Child({
    args: [`${ROOT}tests/src/support/growing-heap.mjs`, '400000000'],
  })
  await child.succeed()
  expect(child.stdout).toContain('young')
  expect(child.stdout).not.toContain('full')
})

async function youngSizes(command: string, NODE_OPTIONS = '') {
  const args = [`${ROOT}tests/src/support/young-sizes.mjs`, command]
  await using child = new Child({ args, env: { NODE_OPTIONS } })
  await child.succeed()
  expect(child.stderr).toEqual([])
  const [inThread, withLittle, withMuch] = child.stdout.map(Number)
  return { withLittle, inThread, withMuch }
}

test("a node's young generation grows only with its data", async () => {
  const { withLittle, inThread, withMuch } = await youngSizes('server')
  // Node.js 20 never exceeds 16 MiB, so a node sets no bound there.
  const isBounded = !process.versions.node.startsWith('20.')
  expect([withLittle, inThread === 8]).toEqual([isBounded ? 8 : 16, isBounded])
  expect(withMuch).toBeGreaterThanOrEqual(16)
})

test('the young generation of the agent stays small, unlike that of an import', async () => {
  expect((await youngSizes('agent')).withLittle).toBeLessThanOrEqual(2)
  expect((await youngSizes('resource')).withLittle).toBeGreaterThanOrEqual(16)
})

test.for(['server', 'agent'])(
  "%s keeps the user's size of the young generation",
  async (command) => {
    expect((await youngSizes(command, '--max_semi_space_size=32')).withLittle).toBe(32)
  },
)

// Node.js 20 cannot be made to wait for its optimizing compiler.
test.skipIf(process.versions.node.startsWith('20.')).for([
  ['agent', 'baseline'],
  ['register', 'baseline'],
  ['resource', 'optimized'],
] as const)('%s runs a hot function of WebAssembly as %s code', async ([command, code]) => {
  // The optimizing compiler of JavaScript would inline the function, so that it never became hot.
  const options = ['--allow-natives-syntax', '--wasm-sync-tier-up', '--no-opt']
  await using child = new Child({
    args: [...options, `${ROOT}tests/src/support/hot-wasm.mjs`, command],
  })
  await child.succeed()
  expect(child.stdout).toEqual([code])
})
