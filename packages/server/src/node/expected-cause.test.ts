import { RegistryError } from '@rollcall/protocol'
import { start, together } from '@rollcall/runtime'
import { expect, test } from 'vitest'
import { expectedCauseOf } from './expected-cause.ts'

const taken = new RegistryError('unavailable', 'Another process has the id.')
const full = Object.assign(new Error('no space'), { code: 'ENOSPC', syscall: 'write', errno: -28 })

/** Fails as a node does: once while it waits for its parts, and again when it disposes them. */
async function runParts(...errors: Error[]) {
  await using parts = start(
    together(...errors.map((cause) => ({ run: () => Promise.reject(cause) }))),
  )
  await parts.ended
}

test('the cause is the error of the first part that has failed', async () => {
  expect(expectedCauseOf(taken)).toBe(taken)
  expect(await runParts(taken).catch(expectedCauseOf)).toBe(taken)
  expect(await runParts(full, taken).catch(expectedCauseOf)).toBe(full)
})

test('an expected failure does not hide a bug', async () => {
  expect(await runParts(taken, new TypeError('a bug')).catch(expectedCauseOf)).toBeUndefined()
  expect(expectedCauseOf('text')).toBeUndefined()
})
