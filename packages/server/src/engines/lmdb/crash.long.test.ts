import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { seededRandom, silentLog, systemClock } from '@rollcall/runtime'
import { rounds, Child, FROM_SOURCE } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { contentOf, watched } from '../../testing/engine-contract/storage.ts'
import { Model } from '../../testing/engine-contract/model.ts'
import { openLmdbEngine } from './index.ts'

const SCRIPT = fileURLToPath(new URL('testing/committing-process.ts', import.meta.url))
const ROUNDS = rounds(1, 4)
const SEED = 5

/** What was answered before the kill: the last number of each writer, and the greatest revision. */
interface Answered {
  readonly numbers: Map<string, number>
  revision: number
  refused: number
}

test('a process that is killed at any moment keeps everything it has answered, and no partial commit', async () => {
  const random = seededRandom(SEED)
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-crash-'))
  onTestFinished(() => {
    rmSync(folder, { recursive: true, force: true })
  })
  const answered: Answered = { numbers: new Map(), revision: 0, refused: 0 }
  for (let round = 0; round < ROUNDS; round += 1) {
    await runAndKill(folder, answered, 1 + Math.floor(random() * 400))
    await check(folder, answered)
  }
  expect(answered.refused).toBe(0)
  expect(answered.revision).toBeGreaterThan(ROUNDS)
})

/** Kills the process right after this many answers. */
async function runAndKill(folder: string, answered: Answered, answers: number): Promise<void> {
  await using child = new Child({ args: [...FROM_SOURCE, SCRIPT, folder] })
  let left = answers
  await child.line('its answers', () => --left === 0 || undefined)
  const { signal } = await child.stop('SIGKILL')
  for (const line of child.stdout) {
    const [writer = '', number, revision, succeeded] = line.split(' ')
    answered.numbers.set(writer, Number(number))
    answered.revision = Math.max(answered.revision, Number(revision))
    if (succeeded !== 'true') answered.refused += 1
  }
  expect(signal).toBe('SIGKILL')
}

async function check(folder: string, answered: Answered): Promise<void> {
  const options = { folder, clock: systemClock, random: seededRandom(SEED), log: silentLog }
  await using engine = await openLmdbEngine(options)
  const revision = await engine.revision()
  expect(revision).toBeGreaterThanOrEqual(answered.revision)
  const content = await contentOf(engine)
  for (const [writer, number] of answered.numbers) {
    const last = Number(content[`left/${writer}`])
    expect(last).toBeGreaterThanOrEqual(number)
    expect(content[`right/${writer}`]).toBe(String(last))
    const numbers = Object.keys(content).filter((key) => key.startsWith(`n/${writer}/`))
    expect(numbers).toHaveLength(last)
  }
  const followed = new Model()
  const batches = await watched(engine, 1, revision)
  expect(batches.map((batch) => batch.revision)).toEqual(batches.map((_, at) => at + 1))
  for (const batch of batches) followed.follow(batch)
  expect([...followed.entries.keys()].sort()).toEqual(Object.keys(content).sort())
}
