import { expect, test } from 'vitest'
import { zoneAndIdOf } from './zone-and-id.ts'

test('differs if the zone or the id differs, wherever one ends and the other begins', () => {
  const places = [
    { zone: 'a', id: 'bc' },
    { zone: 'ab', id: 'c' },
    { zone: 'a', id: 'c' },
  ]
  expect(new Set([...places, ...places].map(zoneAndIdOf)).size).toBe(places.length)
})
