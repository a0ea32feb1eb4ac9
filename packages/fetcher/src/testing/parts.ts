/**
 * What the tests of the fetcher share.
 *
 * @module
 */

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { seededRandom, silentLog, type LogFields } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import type { MetricLine } from '@rollcall/sentinel'
import { onTestFinished } from 'vitest'
import { machineOf, type Batch, type FetchedMachine } from '../store.ts'

/** 2026-12-24T10:00:00Z. */
export const NOW_MS = Date.UTC(2026, 11, 24, 10)
export const NEVER = new AbortController().signal

export function createParts() {
  const warnings: string[] = []
  const warn = ({ reason = '' }: LogFields, message: string) =>
    warnings.push(`${message}: ${String(reason)}`)
  const clock = new FakeClock(NOW_MS)
  return {
    clock,
    version: '1.2.3',
    random: seededRandom(1),
    log: { ...silentLog, warn },
    warnings,
    /** Moves the clock until `work` has settled. */
    during: async <T>(work: Promise<T>): Promise<T> => {
      const state = { hasSettled: false }
      void work.catch(() => {}).finally(() => (state.hasSettled = true))
      await clock.advance(0)
      while (!state.hasSettled) await clock.advance(250)
      return work
    },
  }
}

export function machine(port = 8719, app = 'shop'): FetchedMachine {
  return machineOf(`${app}/10.0.0.7:${port}`) as FetchedMachine
}

/** The calls of the second that begins `second` seconds after `NOW_MS`. */
export function line(second: number, given: Partial<MetricLine> = {}): MetricLine {
  const counts = { passed: 1, blocked: 0, ended: 0, failed: 0, responseMs: 0 }
  return { atMs: NOW_MS + second * 1_000, resource: '/pay', ...counts, ...given }
}

/** The batch that ends with the last of `lines`. */
export function batchOf(lines: readonly MetricLine[], given: Partial<Batch> = {}): Batch {
  const atMs = lines.at(-1)?.atMs ?? NOW_MS
  const position = { atMs, lines: lines.filter((one) => one.atMs === atMs).length }
  return { lines, losses: [], progress: { position, offsetMs: 0, readToMs: atMs }, ...given }
}

export function newFolder(): string {
  const path = mkdtempSync(join(tmpdir(), 'rollcall-fetcher-'))
  onTestFinished(() => rmSync(path, { recursive: true, force: true }))
  return path
}
