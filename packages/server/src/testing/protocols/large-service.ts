/**
 * A service whose answers are large enough to be encoded in slices.
 *
 * @module
 */

import { vi } from 'vitest'
import { soon, type AppHarness } from '../index.ts'
import { setUpDns } from '../../fronts/dns/testing/set-up.ts'

export const COUNT = 1_100
export const APP = 'env=default&status=1&hostname=h'

export async function setUp() {
  const dns = await setUpDns({ fronts: 'all', answersMax: COUNT })
  const t = dns.app
  const metadata = { text: 'é' }
  for (let at = 0; at < COUNT; at += 1) {
    const addresses = [`http://10.0.${at >> 8}.${at & 255}:80`]
    t.register({ id: `i${at}`, zone: `z${1 + (at % 2)}` }, { addresses, metadata })
  }
  t.register({ service: 'db' })
  return Object.assign(dns, { t, cancel: (id: string) => t.plane.cancel(t.ref({ id })) })
}

/** From now on, a slice is over at each look at the clock. Time passes for nothing else. */
export function slowDown({ clock }: AppHarness) {
  const pause = vi.spyOn(clock, 'after')
  let nowMs = clock.monotonicMs()
  vi.spyOn(clock, 'monotonicMs').mockImplementation(() => {
    const isOfSlice = /slices\.ts/.test(new Error('').stack?.split('\n', 5).join() ?? '')
    return isOfSlice ? (nowMs += 10) : 0
  })
  return () => soon('the work pauses', () => pause.mock.calls.some(([ms]) => ms === 0))
}
