import { expect, test } from 'vitest'
import { NameClaim, SILENCE_MS, type NameReading } from './name-claim.ts'

/** Three steps are the whole silence. */
const STEP_MS = SILENCE_MS / 3

test.each([
  ['the other agent stays', 'taken taken taken taken taken', undefined],
  ['the other agent ends', 'taken ended ended', 2],
  ['the other agent has ended already', 'ended ended', 1],
  ['the other agent returns at once', 'ended taken ended taken', undefined],
  ['the node has no record', 'taken silent silent silent silent', 4],
  ['the other agent registers at an empty node', 'silent silent silent taken silent', undefined],
  ['both agents were cut off', 'taken unanswered ended ended ended ended', 5],
  ['an outage interrupts the silence', 'silent silent unanswered silent silent silent silent', 6],
  ['the other agent ends after an outage', 'unanswered taken ended ended', 3],
  ['an earlier agent returns', 'queued queued ended taken', undefined],
  ['an earlier agent stops waiting', 'queued queued ended ended ended ended', 5],
])('if %s, the readings "%s" allow a return at %s', (_, readings, expected) => {
  const claim = new NameClaim()
  const due = readings
    .split(' ')
    .map((reading, at) => claim.isDueAfter(reading as NameReading, 1e6 + at * STEP_MS))
  expect(due.indexOf(true)).toBe(expected ?? -1)
})
