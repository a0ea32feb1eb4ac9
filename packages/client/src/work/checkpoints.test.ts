import { RegistryError } from '@rollcall/protocol'
import { seededRandom, silentLog } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test, vi } from 'vitest'
import { RollcallClient } from '../index.ts'
import { Checkpoints } from './checkpoints.ts'

const A = { id: 'a', token: 5 }
const B = { id: 'b', token: 30 }
const SAVE_MS = 100
const UNAVAILABLE = new RegistryError('unavailable', 'The disk is broken.')

/** Each save takes `SAVE_MS`, and gets revision 20. */
function setUp() {
  const clock = new FakeClock()
  const lost = new AbortController()
  const client = new RollcallClient({ servers: ['http://rollcall.invalid'] })
  const read = vi.spyOn(client.groups, 'checkpoint').mockResolvedValue(undefined)
  const save = vi.spyOn(client.groups, 'saveCheckpoint').mockImplementation(async () => {
    await clock.sleep(SAVE_MS, lost.signal)
    return 20
  })
  const parts = { client, clock, random: seededRandom(1), log: silentLog }
  const checkpoints = new Checkpoints(parts, { group: 'jobs', member: 'w1', inc: 1 }, lost.signal)
  const sent = () => save.mock.calls.map(([, checkpoint]) => checkpoint)
  const advance = async (ms: number) => {
    // A save starts asynchronously, so let it start before time passes.
    await clock.advance(0)
    await clock.advance(ms)
  }
  return { advance, lost, read, save, sent, checkpoints }
}

test('a shard sends one save at a time, and only the latest of its waiting saves', async () => {
  const { advance, checkpoints, sent } = setUp()
  const saves = [checkpoints.save(A, Uint8Array.of(1))]
  await advance(0)

  saves.push(
    checkpoints.save(A, Uint8Array.of(2)),
    checkpoints.save(A, Uint8Array.of(3)),
    checkpoints.save(B, Uint8Array.of(4)),
  )
  await Promise.all([...saves, advance(2 * SAVE_MS)])

  expect(sent()).toMatchObject([
    { shard: 'a', data: Uint8Array.of(1), sequence: 1 },
    { shard: 'b', data: Uint8Array.of(4), sequence: 2 },
    { shard: 'a', data: Uint8Array.of(3), sequence: 3 },
  ])
})

test('saves with different tokens keep their own data, even from a reused buffer', async () => {
  const { advance, checkpoints, sent } = setUp()
  const buffer = Uint8Array.of(1)

  await Promise.all([
    checkpoints.save(A, buffer),
    checkpoints.save({ ...A, token: 6 }, buffer.fill(2)),
    advance(2 * SAVE_MS),
  ])

  expect(sent()).toMatchObject([
    { token: 5, data: Uint8Array.of(1) },
    { token: 6, data: Uint8Array.of(2) },
  ])
})

test('a read is at least as new as both the grant of its shard and the last save', async () => {
  const { advance, checkpoints, read, lost } = setUp()
  await Promise.all([checkpoints.save(A, 'v'), advance(SAVE_MS)])

  await checkpoints.read(A, lost.signal)
  await checkpoints.read(B, lost.signal)

  expect(read.mock.calls.map(([, , options]) => options?.minRevision)).toEqual([20, 30])
})

test('retries a save with the same sequence number, and gives up after 15 seconds', async () => {
  const { advance, checkpoints, save, sent } = setUp()
  save.mockRejectedValue(UNAVAILABLE)
  const failures: unknown[] = []
  checkpoints.save(A, 'v').catch((error: unknown) => failures.push(error))

  await advance(14_999)
  expect(failures).toEqual([])

  await advance(2_000)
  expect(failures).toEqual([UNAVAILABLE])
  expect(sent().at(-1)?.sequence).toBe(1)
})

test('does not retry after a refusal, or after the membership is lost', async () => {
  const { checkpoints, save, lost } = setUp()
  const refusal = new RegistryError('invalid_argument', 'The token is invalid.')
  save.mockRejectedValueOnce(refusal).mockRejectedValueOnce(UNAVAILABLE)

  await expect(checkpoints.save(A, 'v')).rejects.toBe(refusal)

  lost.abort()
  await expect(checkpoints.save(A, 'v')).rejects.toBe(UNAVAILABLE)
})
