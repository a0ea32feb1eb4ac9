import { expect, test } from 'vitest'
import { liveRecord } from '../../../testing/instances/replication-harness.ts'
import { recordingLog } from '../../../testing/observers/recording-log.ts'
import type { Entry } from '../../table/entry.ts'
import { RejoinLog, type RejoinLogOptions } from './rejoin-log.ts'

/** Loses the node `n2`, sends it these batches, and returns the log after its return. */
function logAfter(...batches: Entry[][]) {
  let isBack = false
  const { log, lines } = recordingLog()
  const rejoinLog = new RejoinLog({
    members: { silentMs: () => 1, isAlive: () => isBack, known: () => (isBack ? ['n2'] : []) },
    routes: { links: new Map([['n2', { node: 'n2', outbox: { size: 0 } }]]) },
    log,
  } as unknown as RejoinLogOptions)
  rejoinLog.tick(0)
  for (const batch of batches) rejoinLog.sent('n2', batch)
  isBack = true
  rejoinLog.tick(1)
  return lines
}

function entries(count: number): Entry[] {
  const record = liveRecord()
  return Array.from({ length: count }, () => ({ record, service: { name: 'web' } }) as Entry)
}

test('counts an instance once, even if it was sent twice', () => {
  const batch = entries(3)

  expect(logAfter(batch, batch)).toEqual([expect.stringContaining('"sent":3,')])
})

test('counts all instances that an empty node was sent', () => {
  expect(logAfter(entries(60_000))).toEqual([expect.stringContaining('"sent":60000,')])
})
