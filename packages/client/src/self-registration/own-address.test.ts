import { expect, test } from 'vitest'
import { firstAddress, ownAddress } from './own-address.ts'

test('returns the address of the first card while the name of the registry does not resolve', async () => {
  // Too long for DNS, so that no query is sent.
  const unknown = `http://${'x'.repeat(300)}:7070`
  expect(await ownAddress(unknown)).toBe(await ownAddress(undefined))
})

test('takes the address of a container bridge only if no other card has one', () => {
  const card = (address: string) =>
    [{ address, family: 'IPv4', internal: address === '127.0.0.1' }] as const
  const [lo, docker0] = [card('127.0.0.1'), card('172.17.0.1')]
  expect(firstAddress({ lo, docker0, br0: card('172.20.0.5') })).toBe('172.20.0.5')
  expect(firstAddress({ lo, docker0 })).toBe('172.17.0.1')
  expect(firstAddress({ lo })).toBe('127.0.0.1')
})
