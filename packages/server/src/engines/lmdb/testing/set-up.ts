/**
 * An engine in a temporary folder, with a fake clock.
 *
 * @module
 */

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { seededRandom, silentLog, systemClock } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import { onTestFinished } from 'vitest'
import { openLmdbEngine } from '../index.ts'

export function setUp() {
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-lmdb-long-'))
  onTestFinished(() => {
    rmSync(folder, { recursive: true, force: true })
  })
  const clock = new FakeClock()
  const options = { folder, clock, io: systemClock, random: seededRandom(1), log: silentLog }
  const open = () => openLmdbEngine({ ...options, keepRevisions: 10 })
  return { folder, clock, open }
}
