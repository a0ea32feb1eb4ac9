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
