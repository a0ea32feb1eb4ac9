/**
 * Nodes that start, stop and start again on one temporary data folder.
 *
 * @module
 */

import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { seededRandom, start, type Clock, type Random } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import { onTestFinished } from 'vitest'
import { ALIASES } from '../../../bridges/aliases.ts'
import { createHandles } from '../../../telemetry/metrics/all-metrics.ts'
import type { LoadTally } from '../../loading/load.ts'
import type { InstanceKey } from '../../record/instance-key.ts'
import { recordingLog } from '../../../testing/index.ts'
import type { FactsRequest } from '../../record/facts.ts'
import type { PlaneLimits } from '../../plane-options.ts'
import { InstancePlane } from '../../plane.ts'
import type { JournalLimits } from '../journal.ts'
import { WarmStart } from '../warm-start.ts'

export const TTL_MS = 90_000
const HOUR_MS = 3_600_000

export interface NodeSetUp {
  readonly node?: string
  readonly limits?: Partial<PlaneLimits>
  readonly memoryLimitBytes?: number
  readonly stopWithinMs?: number
  readonly optionalWithinMs?: number
  readonly clock?: Clock
  /** By default, the first write waits as long as every other write. */
  readonly random?: Random
  readonly journalLimits?: JournalLimits
}

/**
 * A folder that is removed after the test, a clock, and a function that creates nodes with both.
 * `disk`: a folder whose files are copied, like the disk of a killed node.
 */
export function setUp(disk?: string) {
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-warm-start-'))
  if (disk !== undefined) cpSync(disk, folder, { recursive: true })
  onTestFinished(() => {
    rmSync(folder, { recursive: true, force: true })
  })
  const clock = new FakeClock()
  return {
    folder,
    clock,
    path: (name = 'instances.ndjson') => join(folder, name),
    /** The files of the instances, without the timeline. */
    names: () =>
      readdirSync(folder)
        .filter((name) => name.startsWith('instances'))
        .sort(),
    bytes: () => readFileSync(join(folder, 'instances.ndjson')),
    node: (options: NodeSetUp = {}) => newNode(folder, clock, options),
  }
}

function newNode(folder: string, fake: FakeClock, options: NodeSetUp) {
  const { node = 'n1', limits = {}, clock = fake, random = () => 0 } = options
  // The fake clock advances far during a write to the real disk.
  const { stopWithinMs = HOUR_MS, journalLimits } = options
  const { log, lines } = recordingLog()
  const plane = new InstancePlane({
    sites: 'all',
    aliases: ALIASES,
    node,
    env: 'default',
    zone: 'z1',
    clock,
    random: seededRandom(1),
    log,
    metrics: createHandles(),
    memoryLimitBytes: options.memoryLimitBytes,
    limits: {
      instancesMax: 100_000,
      tombstonesMax: 1_000,
      changeRingSize: 1_000,
      defaultTtlMs: TTL_MS,
      ...limits,
    },
  })
  const outcomes: { outcome: string; bytes: number }[] = []
  const onWrite = (outcome: string, bytes: number) => outcomes.push({ outcome, bytes })
  const warmStart = new WarmStart({
    folder,
    plane,
    clock,
    random,
    log,
    onWrite,
    stopWithinMs,
    optionalWithinMs: options.optionalWithinMs ?? HOUR_MS,
    ...(journalLimits && { journalLimits }),
  })
  return {
    plane,
    warmStart,
    lines,
    outcomes,
    register(id: string, service = 'web', facts: Partial<FactsRequest> = {}) {
      const complete = { addresses: ['http://10.0.0.1:80'], ...facts }
      plane.register({ ref: { env: 'default', service, id }, facts: complete })
    },
    ids: (service = 'web') =>
      [...plane.snapshot({ env: 'default', service }).instances].map(({ id }) => id).sort(),
    entry: (key: Partial<InstanceKey> = {}) =>
      plane.core.table.find({ env: 'default', service: 'web', zone: 'z1', id: 'a', ...key }),
    load: () => settled(fake, readAndFill(warmStart, new AbortController().signal)),
    /** Runs until it is disposed of. A write that has paused needs the clock to finish. */
    started(): AsyncDisposable {
      const running = start(warmStart)
      return {
        [Symbol.asyncDispose]: () => settled(fake, Promise.resolve(running[Symbol.asyncDispose]())),
      }
    },
    /** Appends the pending changes to the journal, as a running node does every 50 ms. */
    append: () => warmStart.journal.run(AbortSignal.abort()),
    /** Writes the file like a node that stops, if the table has changed. */
    stop: () => settled(fake, warmStart.run(AbortSignal.abort())),
    /** Advances the time like in a running node. */
    run(ms: number) {
      for (let left = ms; left > 0; left -= 250) {
        fake.advanceNow(Math.min(left, 250))
        plane.tick()
      }
    },
  }
}

/** Advances the clock by `stepMs` per turn of the event loop until a promise settles. */
export async function settled<T>(clock: FakeClock, promise: Promise<T>, stepMs = 1): Promise<T> {
  const state = { done: false }
  const note = () => {
    state.done = true
  }
  promise.then(note, note)
  while (!state.done) await clock.advance(stepMs)
  return promise
}

/** The two steps of a start, without peers in between. */
export async function readAndFill(warmStart: WarmStart, signal: AbortSignal): Promise<LoadTally> {
  await warmStart.read(signal)
  return warmStart.fill(signal)
}
