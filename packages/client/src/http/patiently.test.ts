import { RegistryError } from '@rollcall/protocol'
import { expect, test, vi } from 'vitest'
import { patiently } from './patiently.ts'

const UNREACHABLE = new RegistryError('unavailable', 'No server has answered.')

test('throws an error that a retry would not fix', async () => {
  const forbidden = new RegistryError('forbidden', 'You may not read this.')
  const stop = new AbortController()

  const asking = patiently(
    () => Promise.reject(forbidden),
    stop.signal,
    () => stop.abort(),
  )

  await expect(asking).rejects.toBe(forbidden)
})

test('reports a transient error, and does not ask again after a stop', async () => {
  const stop = new AbortController()
  const ask = vi
    .fn<() => Promise<string>>()
    .mockRejectedValueOnce(UNREACHABLE)
    .mockResolvedValue('late')
  const noted: unknown[] = []

  const result = await patiently(ask, stop.signal, (error) => {
    noted.push(error)
    stop.abort()
  })

  expect([result, noted]).toEqual([undefined, [UNREACHABLE]])
})

test('does not throw the error of a call that the stop has interrupted', async () => {
  const stop = new AbortController()
  const ask = async () => {
    stop.abort()
    stop.signal.throwIfAborted()
  }

  await expect(patiently(ask, stop.signal, () => {})).resolves.toBeUndefined()
})
