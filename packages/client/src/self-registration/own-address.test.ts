import { expect, test } from 'vitest'
import { ownAddress } from './own-address.ts'

test('returns the address of the first card while the name of the registry does not resolve', async () => {
  // Too long for DNS, so that no query is sent.
  const unknown = `http://${'x'.repeat(300)}:7070`
  expect(await ownAddress(unknown)).toBe(await ownAddress(undefined))
})
