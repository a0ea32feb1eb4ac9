import type { KvVersion } from '@rollcall/protocol'
import { expect, test, vi } from 'vitest'
import { rollBack, type VersionedKeys } from './kv-rollback.ts'

const key = 'app/config'
const DELETED = { deleted: true, hasValue: false }

function version(revision: number, fields: Partial<KvVersion> = {}): KvVersion {
  return { revision, at: 1, deleted: false, bytes: 1, hasValue: true, ...fields }
}

/** The value of each version is its revision, as one byte. Every write gets revision 10. */
function keyWith(newest: KvVersion, ...older: KvVersion[]) {
  const versions = [newest, ...older]
  const modRevision = newest.deleted ? 0 : newest.revision
  return {
    history: vi
      .fn<VersionedKeys['history']>()
      .mockResolvedValue({ key, keeps: 5, modRevision, versions }),
    version(_key: string, revision: number) {
      const found = versions.find((one) => one.revision === revision) as KvVersion
      return Promise.resolve({
        ...found,
        ...(found.hasValue && { value: Uint8Array.of(revision) }),
      })
    },
    put: vi
      .fn<VersionedKeys['put']>()
      .mockResolvedValue({ key, modRevision: 10, createRevision: 1, created: false }),
    delete: vi.fn<VersionedKeys['delete']>().mockResolvedValue({ deleted: true, revision: 10 }),
    txn: vi
      .fn<VersionedKeys['txn']>()
      .mockResolvedValue({ succeeded: true, revision: 10, results: [] }),
  }
}

test('restores the previous value, on condition that the key has not changed since a fresh read', async () => {
  const kv = keyWith(version(9), version(8, DELETED), version(7), version(6))

  expect(await rollBack(kv, key, {})).toEqual({ key, to: 7, deleted: false, revision: 10 })
  expect(kv.history).toHaveBeenCalledWith(key, { consistency: 'linearizable' })
  expect(kv.put).toHaveBeenCalledWith(key, Uint8Array.of(7), { ifRevision: 9 })
})

test('says so if the last change of the key has no recorded version, unless a revision is given', async () => {
  const { at: _at, ...unrecorded } = version(9)
  const kv = keyWith(unrecorded, version(7))

  expect(await rollBack(kv, key, {})).toMatchObject({ to: 7, mayHaveSkipped: true })
  expect(await rollBack(kv, key, { to: 7 })).not.toHaveProperty('mayHaveSkipped')
})

test('says so if the deletion of the key has no recorded version', async () => {
  const kv = keyWith(version(9), version(7))
  const history = await kv.history(key, {})
  kv.history.mockResolvedValue({ ...history, modRevision: 0 })

  expect(await rollBack(kv, key, {})).toMatchObject({ mayHaveSkipped: true })
  expect(await rollBack(keyWith(version(9, DELETED), version(8)), key, {})).not.toHaveProperty(
    'mayHaveSkipped',
  )
})

test('restores a deleted key only if it is still absent', async () => {
  const kv = keyWith(version(9, DELETED), version(8))

  await rollBack(kv, key, {})

  expect(kv.put).toHaveBeenCalledWith(key, Uint8Array.of(8), { ifRevision: 0 })
})

test("a rollback to a delete deletes the key, on the caller's condition", async () => {
  const kv = keyWith(version(9), version(5, DELETED))

  expect(await rollBack(kv, key, { to: 5, ifRevision: 7 })).toMatchObject({ deleted: true })
  expect(kv.delete).toHaveBeenCalledWith(key, { ifRevision: 7 })
})

test('restores another Nacos type in a transaction, and reports a conflict as a put does', async () => {
  const kv = keyWith(version(9, { flags: '2' }), version(8, { flags: '1' }))

  await rollBack(kv, key, {})
  expect(kv.txn.mock.lastCall?.[0]).toMatchObject({
    compares: [{ key, modRevision: 9 }],
    then: [{ put: { key, value: Uint8Array.of(8), flags: '1' } }],
  })

  kv.txn.mockResolvedValue({ succeeded: false, revision: 11, results: [] })
  await expect(rollBack(kv, key, {})).rejects.toMatchObject({ code: 'revision_conflict' })
})

test.each([
  ['no earlier value', []],
  ['was not kept', [version(8, { hasValue: false }), version(7)]],
])('writes nothing if the previous value is unavailable: %s', async (message, older) => {
  const kv = keyWith(version(9), ...older)

  await expect(rollBack(kv, key, {})).rejects.toThrow(message)
  expect(kv.put).not.toHaveBeenCalled()
})
