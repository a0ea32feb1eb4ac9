/**
 * Chooses the tests for each mutant. A mutant gets all tests in the folder of its file that reach it.
 * Nearly every test of the server reaches the check of a right, so all of those for each mutant would
 * take days: it gets only the most promising of them, for a limited time. This can only lower the
 * score, since a killed mutant has really failed a test.
 *
 * @module
 */

import { dirname } from 'node:path'
import { systemClock } from '@rollcall/runtime'
import { Progress } from '../test-runner/progress.ts'
import type { Mutant, MutatedFile } from './mutants.ts'
import type { MeasuredTest, Trials } from './trials.ts'

/** The test file that has killed each mutant of a source file, by the index of the mutant. */
export type Killers = Record<number, string>

/** A mutant gets no further test file of another folder when those that it has survived took this long. */
const TESTS_PER_MUTANT_MS = 2000
/** About what it costs to start a test file. */
const START_MS = 150
/** A mutant that acts while its module loads costs this many starts. */
const STARTS_AT_LOAD = 3
/** Test files are tried in the order of their points. Each mutant that a file reaches gives one. */
const POINTS = { forKill: 10, forNameOfSource: 1_000_000 }

export class Hunt {
  /** The ids of the mutants that some test has reached. */
  readonly reached = new Set<string>()
  readonly #trials: Trials
  readonly #warn: (line: string) => void
  readonly #progress: Progress
  readonly #measured = new Map<string, readonly MeasuredTest[]>()

  constructor(trials: Trials, warn: (line: string) => void) {
    this.#trials = trials
    this.#warn = warn
    this.#progress = new Progress(systemClock, warn)
  }

  /** Tries the test files on the mutants that have no killer. Returns the earlier and new killers. */
  async run(file: MutatedFile, testFiles: readonly string[], earlier: Killers): Promise<Killers> {
    if (file.mutants.every((_, index) => index in earlier)) return earlier
    const points = new Map<string, number>()
    const pointsOf = (testFile: string): number => points.get(testFile) ?? 0
    const award = (testFile: string, more: number) =>
      points.set(testFile, pointsOf(testFile) + more)
    for (const [index, testFile] of testFiles.entries()) {
      this.#progress.report(`${file.path}: measuring test file ${index + 1} of ${testFiles.length}`)
      const tests = await this.#measure(testFile)
      const reached = file.mutants.filter(({ id }) => tests.some(({ hits }) => id in hits))
      award(testFile, reached.length + (isNamedAfter(testFile, file) ? POINTS.forNameOfSource : 0))
    }
    const killers = { ...earlier }
    for (const killer of Object.values(earlier)) award(killer, POINTS.forKill)
    for (const [index, mutant] of file.mutants.entries()) {
      if (index in killers) continue
      this.#progress.report(`${file.path}: trying mutant ${index + 1} of ${file.mutants.length}`)
      const ranked = testFiles.toSorted((left, right) => pointsOf(right) - pointsOf(left))
      const killer = await this.#findKiller(file, mutant, ranked)
      if (killer === undefined) continue
      killers[index] = killer
      award(killer, POINTS.forKill)
    }
    return (await this.#stillPass(killers, earlier)) ? killers : earlier
  }

  async #measure(testFile: string): Promise<readonly MeasuredTest[]> {
    const known = this.#measured.get(testFile)
    if (known !== undefined) return known
    const tests = await this.#trials.measure(testFile)
    if (tests === undefined) this.#warn(`${testFile} fails without a mutant, and is not used.`)
    this.#measured.set(testFile, tests ?? [])
    return tests ?? []
  }

  async #findKiller(
    file: MutatedFile,
    mutant: Mutant,
    testFiles: readonly string[],
  ): Promise<string | undefined> {
    const actsAtLoad = this.#trials.actsAtLoad(mutant)
    const startMs = START_MS * (actsAtLoad ? STARTS_AT_LOAD : 1)
    let spentMs = 0
    for (const testFile of testFiles) {
      const all = await this.#measure(testFile)
      const tests = actsAtLoad ? all : all.filter(({ hits }) => mutant.id in hits)
      if (tests.length === 0) continue
      this.reached.add(mutant.id)
      if (await this.#trials.kills({ file, mutant }, testFile, tests)) return testFile
      spentMs += tests.reduce((sum, test) => sum + test.durationMs, startMs)
      // Every test of the folder reaches a mutant that acts at load, whatever the test is about.
      if (spentMs > TESTS_PER_MUTANT_MS && (actsAtLoad || !isNear(testFile, file))) break
    }
    return undefined
  }

  /** A mutant may have damaged the worker, so that later tests failed whatever their mutant was. */
  async #stillPass(killers: Killers, earlier: Killers): Promise<boolean> {
    const added = Object.entries(killers).filter(([index]) => !(index in earlier))
    const last = added.at(-1)?.[1]
    if (last === undefined || (await this.#trials.measure(last)) !== undefined) return true
    this.#warn(`${last} now fails without a mutant, so the last results do not count.`)
    return false
  }
}

/** Whether a test file is in the folder of a source file. */
export function isNear(testFile: string, { path }: MutatedFile): boolean {
  return dirname(testFile) === dirname(path)
}

function isNamedAfter(testFile: string, { path }: MutatedFile): boolean {
  return testFile.startsWith(path.replace(/tsx?$/, ''))
}
