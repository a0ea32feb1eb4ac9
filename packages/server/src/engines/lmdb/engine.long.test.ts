import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { seededRandom, silentLog, systemClock } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import { onTestFinished } from 'vitest'
import { runEngineContract } from '../../testing/engine-contract/engine-contract.ts'
import { openLmdbEngine } from './index.ts'

runEngineContract({
  name: 'lmdb',
  keeps: true,
  leasesRest: true,
  lateMs: 0,
  storage: async () => {
    const folder = mkdtempSync(join(tmpdir(), 'rollcall-lmdb-'))
    onTestFinished(() => {
      rmSync(folder, { recursive: true, force: true })
    })
    const clock = new FakeClock()
    // A short history in memory, so that watchers need the log.
    const keepRevisions = 10
    const options = { folder, clock, io: systemClock, random: seededRandom(1), log: silentLog }
    return await Promise.resolve({
      open: (startRevision = 0) => openLmdbEngine({ ...options, keepRevisions, startRevision }),
      elapse: (ms: number) => clock.advance(ms),
    })
  },
})
