import { expect, test } from 'vitest'
import { endedRecord, keyOfId, liveRecord } from '../../testing/instances/replication-harness.ts'
import { hashKey } from '../record/hashing.ts'
import { encodeChange, encodeJournalHeader, NO_SNAPSHOT } from './codec.ts'
import { JournaledChanges } from './journaled.ts'

test.for([
  [{ env: 'kch7c4vn' }, { env: 'kc1i8adn2' }],
  [{ service: 'k4dpf3aqs' }, { service: 'kbvrmngjn' }],
  [{ zone: 'kpml2lcc' }, { zone: 'kt4xzchz' }],
  [{ id: 'k1iiarbya' }, { id: 'ke02d73t5' }],
])('keeps the last change of each of two keys with the same hash: %j', ([one, other]) => {
  const first = { key: { ...keyOfId('a'), ...one }, record: liveRecord() }
  const second = { key: { ...keyOfId('a'), ...other }, record: liveRecord() }
  expect(hashKey(first.key)).toBe(hashKey(second.key))
  const changes = new JournaledChanges(NO_SNAPSHOT)
  changes.take(encodeJournalHeader(NO_SNAPSHOT))
  changes.take(encodeChange(first))
  expect(changes.update(second)).toBe(second)
  for (const change of [second, first, { ...second, record: endedRecord('cancelled') }])
    changes.take(encodeChange(change))
  expect(changes.update(second).record.life?.cancelled).toBe(true)
  expect([...changes.added()]).toMatchObject([first])
})
