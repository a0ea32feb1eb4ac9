import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pause, seededRandom, silentLog, systemClock } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { createHandles } from '../../telemetry/metrics/all-metrics.ts'
import { put } from '../../testing/engine-contract/storage.ts'
import { openLmdbEngine } from './index.ts'

const HALF = 8
const ROUNDS = 20
/** Turns of the event loop between two writes of a writer. */
const TURNS = 4

async function setUp() {
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-lmdb-groups-'))
  onTestFinished(() => {
    rmSync(folder, { recursive: true, force: true })
  })
  const groups: number[] = []
  let nowMs = 0
  const engine = await openLmdbEngine({
    folder,
    clock: new FakeClock(),
    // In real time, a busy machine would end a group early.
    io: { ...systemClock, monotonicMs: () => (nowMs += 0.5) },
    random: seededRandom(1),
    log: silentLog,
    metrics: { ...createHandles(), commitGroup: { observe: (commits) => groups.push(commits) } },
  })
  return { engine, groups }
}

test('writers that started in two halves soon share one group', async () => {
  const { engine, groups } = await setUp()
  await using _ = engine
  const write = async (id: string) => {
    for (let round = 0; round < ROUNDS; round += 1) {
      await engine.commit({ compares: [], then: [put(`${id}/${round}`)] })
      for (let turns = 0; turns < TURNS; turns += 1) await pause(systemClock, 0)
    }
  }
  const startHalf = (name: string) =>
    Array.from({ length: HALF }, (_each, at) => write(`k/${name}${at}`))
  const first = startHalf('a')
  await pause(systemClock, 0)
  await pause(systemClock, 0)
  await Promise.all([...first, ...startHalf('b')])
  expect(groups[0]).toBe(HALF)
  expect(Math.max(...groups)).toBe(2 * HALF)
})
