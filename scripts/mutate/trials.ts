/**
 * Runs unit tests on mutated files: first without a mutant, to learn which test reaches which, and
 * then with one mutant at a time.
 *
 * @module
 */

import { join, relative } from 'node:path'
import { Writable } from 'node:stream'
import { Listeners, systemClock } from '@rollcall/runtime'
import type { Plugin } from 'vitest/config'
import { createVitest, type TestProject, type TestRunResult, type Vitest } from 'vitest/node'
import { UNIT_TESTS } from '../../vitest.config.ts'
import { ROOT } from '../processes/run-step.mjs'
import type { ActiveMutant, Hits } from './in-worker.ts'
import { KeptWorker } from './kept-worker.ts'
import type { Mutant, MutatedFile } from './mutants.ts'

/** A test that passes without a mutant. */
export interface MeasuredTest {
  readonly id: string
  readonly durationMs: number
  readonly hits: Hits
}

/** With a mutant, a test may take this much longer before it counts as hanging. */
const SLOWER = { factor: 5, plusMs: 2000 }
/** Enough for a new worker to load the server on a busy machine. */
const LOAD_MAX_MS = 60_000

/** A module that a test loads on demand must not count as code that only this test reaches. */
const outsideOfTests = (text: string): string =>
  `const testAtLoad = __stryker__.currentTestId; __stryker__.currentTestId = undefined; ${text}
  ;__stryker__.currentTestId = testAtLoad`

export class Trials implements AsyncDisposable {
  readonly #vitest: Vitest
  readonly #project: TestProject
  readonly #worker: KeptWorker
  /** The worker has loaded a test file, and begins with its tests. */
  readonly #loads: Listeners
  /** The ids of the mutants whose code runs while modules load. */
  readonly #atLoad = new Set<string>()
  /** A file that the worker has loaded with a mutant. */
  #tainted: string | undefined

  private constructor(vitest: Vitest, worker: KeptWorker, loads: Listeners) {
    this.#vitest = vitest
    this.#project = vitest.getRootProject()
    this.#worker = worker
    this.#loads = loads
  }

  static async open(files: readonly MutatedFile[]): Promise<Trials> {
    const texts = new Map(files.map((file) => [join(ROOT, file.path), file.switched]))
    const load = (id: string): string | undefined => {
      const text = texts.get(id)
      return text === undefined ? undefined : outsideOfTests(text)
    }
    const mutate: Plugin = { name: 'mutate', enforce: 'pre', load }
    const worker = new KeptWorker()
    const loads = new Listeners()
    const { test, plugins, ...vite } = UNIT_TESTS
    const nowhere = new Writable({ write: (_chunk, _encoding, done) => done() })
    const vitest = await createVitest(
      'test',
      {
        ...test,
        root: ROOT,
        config: false,
        watch: false,
        cache: false,
        // That cache knows a module by its text on disk, which has no mutants.
        experimental: { fsModuleCache: false },
        reporters: [{ onTestModuleCollected: () => loads.notify() }],
        pool: worker,
        maxWorkers: 1,
        // The switches of the mutants must exist before another setup file imports a mutated module.
        setupFiles: ['scripts/mutate/in-worker.ts', ...test.setupFiles],
      },
      { ...vite, plugins: [...plugins, mutate] },
      { stdout: nowhere, stderr: nowhere },
    )
    await vitest.standalone()
    return new Trials(vitest, worker, loads)
  }

  /** Returns the paths of all files of unit tests. */
  async testFiles(): Promise<string[]> {
    const found = await this.#vitest.globTestSpecifications()
    return found.map(({ moduleId }) => relative(ROOT, moduleId))
  }

  /** True if the mutant acts while modules load, so that any test may notice it. */
  actsAtLoad(mutant: Mutant): boolean {
    return this.#atLoad.has(mutant.id)
  }

  /** Runs a test file without a mutant. Returns undefined if it fails. */
  async measure(testFile: string): Promise<MeasuredTest[] | undefined> {
    const result = await this.#run(testFile, null)
    if (hasFailed(result)) {
      this.#worker.kill()
      return undefined
    }
    const tests = result.testModules.flatMap(({ children }) => [...children.allTests('passed')])
    return tests.map((test) => {
      const { hits = {}, loadHits = {} } = test.meta()
      for (const id of Object.keys(loadHits)) this.#atLoad.add(id)
      return { id: test.id, durationMs: test.diagnostic()?.duration ?? 0, hits }
    })
  }

  /** True if one of the tests fails or hangs with the mutant. */
  async kills(
    { file, mutant }: { file: MutatedFile; mutant: Mutant },
    testFile: string,
    tests: readonly MeasuredTest[],
  ): Promise<boolean> {
    const totalMs = tests.reduce((sum, test) => sum + test.durationMs, 0)
    const longestMs = Math.max(0, ...tests.map((test) => test.durationMs))
    const hits = tests.reduce((sum, test) => sum + (test.hits[mutant.id] ?? 0), 0)
    const active = {
      id: mutant.id,
      hitsMax: 100 * hits + 100_000,
      testTimeoutMs: SLOWER.factor * longestMs + SLOWER.plusMs,
    }
    const needsReload = this.actsAtLoad(mutant) || file.hasVariables
    if (needsReload) this.#unload(file.path)
    const limitMs = Math.max(SLOWER.factor * totalMs, active.testTimeoutMs) + SLOWER.plusMs
    const result = await this.#runWithin(limitMs, () => this.#run(testFile, active, tests))
    if (needsReload) this.#tainted = file.path
    // Work that a test has left running could fail the tests of the next mutant.
    if (result.unhandledErrors.length > 0) this.#worker.kill()
    return hasFailed(result)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#worker.kill()
    await this.#vitest.close()
  }

  /** A loop without an `await` escapes the timeout of its test, so this ends the worker. */
  async #runWithin(testsMs: number, run: () => Promise<TestRunResult>): Promise<TestRunResult> {
    const kill = (): void => this.#worker.kill()
    let cancel = systemClock.after(LOAD_MAX_MS, kill)
    const unfollow = this.#loads.add(() => {
      cancel()
      cancel = systemClock.after(testsMs, kill)
    })
    const result = await run()
    unfollow()
    cancel()
    return result
  }

  async #run(
    testFile: string,
    mutant: ActiveMutant | null,
    tests?: readonly MeasuredTest[],
  ): Promise<TestRunResult> {
    if (this.#tainted !== undefined) this.#unload(this.#tainted)
    this.#tainted = undefined
    this.#project.provide('mutant', mutant)
    const filter = tests === undefined ? {} : { testIds: tests.map(({ id }) => id) }
    const file = this.#project.createSpecification(join(ROOT, testFile), filter)
    const { testModules, unhandledErrors } = await this.#vitest.runTestSpecifications([file])
    // The result also has the files of earlier runs, some of which have failed with other mutants.
    const ran = testModules.filter(({ moduleId }) => moduleId === file.moduleId)
    return { testModules: ran, unhandledErrors }
  }

  /** Makes the next run load a file anew, with all files that import it. */
  #unload(path: string): void {
    const graph = this.#project.vite.environments.ssr.moduleGraph
    const modules = new Set(graph.getModulesByFile(join(ROOT, path)))
    for (const { file, importers } of modules) {
      if (file !== null) this.#vitest.watcher.invalidates.add(file)
      for (const importer of importers) modules.add(importer)
    }
  }
}

function hasFailed({ testModules, unhandledErrors }: TestRunResult): boolean {
  return unhandledErrors.length > 0 || testModules.some((module) => module.state() === 'failed')
}
