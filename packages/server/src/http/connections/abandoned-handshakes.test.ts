import { Socket } from 'node:net'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { AbandonedHandshakes } from './abandoned-handshakes.ts'

test.each([
  ['ECONNRESET', 999, false, undefined],
  ['ECONNRESET', 1_000, false, 'the handshake was slow'],
  ['EPIPE', 0, true, 'this node was paused or overloaded'],
  ['ERR_SSL_TLSV1_ALERT_UNKNOWN_CA', 5_000, true, undefined],
])('explains %s after %i ms (paused: %s) as: %s', (...row) => {
  const [code, tookMs, isUnderWay, expected] = row
  const clock = new FakeClock()
  const handshakes = new AbandonedHandshakes({ clock, catchUp: { isUnderWay } })
  const socket = new Socket()
  clock.stall(60_000)
  handshakes.begin(socket)
  clock.stall(tookMs)
  const reason = handshakes.reasonOf(Object.assign(new Error('Failed.'), { code }), socket)
  expect(reason?.split(';')[0]).toBe(expected)
})
