/**
 * Runs in the worker before each test file. It switches a mutant on, or counts how often each test
 * passes each mutant.
 *
 * @module
 */

import { afterEach, beforeEach, inject, vi } from 'vitest'
import { confine } from './confine.ts'

/** How often the code of each mutant ran, by the id of the mutant. */
export type Hits = Record<string, number>

export interface ActiveMutant {
  readonly id: string
  /** If its code runs more often, it is in an endless loop, and throws. */
  readonly hitsMax: number
  readonly testTimeoutMs: number
}

/** The variables that Stryker's switches read and write. */
interface Switches {
  activeMutant?: string | undefined
  hitCount?: number
  hitLimit?: number | undefined
  currentTestId?: string | undefined
  mutantCoverage: { static: Hits; perTest: Record<string, Hits> }
}

declare global {
  // oxlint-disable-next-line no-var, no-underscore-dangle
  var __stryker__: Switches | undefined
}

declare module 'vitest' {
  interface ProvidedContext {
    mutant: ActiveMutant | null
  }
  interface TaskMeta {
    hits?: Hits
    /** Hits outside of tests, such as those of a constant while its module loads. */
    loadHits?: Hits
  }
}

// Once for each worker. It does not use `isLoopback` of the product, which may be a mutant.
if (globalThis['__stryker__'] === undefined)
  confine((address) => /^(?:(?:::ffff:)?127\.|::1$)/.test(address))

const switches = (globalThis['__stryker__'] ??= { mutantCoverage: { static: {}, perTest: {} } })
const mutant = inject('mutant')
const counted = switches.mutantCoverage

switches.activeMutant = mutant?.id
switches.hitCount = 0
switches.hitLimit = mutant?.hitsMax

if (mutant === null) {
  // The runs with mutants have counted all their hits here, which would pass for hits at load.
  counted.static = {}
  beforeEach(() => {
    switches.currentTestId = 'current'
  })
  afterEach(({ task }) => {
    switches.currentTestId = undefined
    Object.assign(task.meta, { hits: counted.perTest['current'] ?? {}, loadHits: counted.static })
    counted.perTest = {}
    counted.static = {}
  })
} else {
  vi.setConfig({ testTimeout: mutant.testTimeoutMs, hookTimeout: mutant.testTimeoutMs })
  let hasFailed = false
  beforeEach(({ skip, onTestFailed }) => {
    skip(hasFailed)
    onTestFailed(() => {
      hasFailed = true
    })
  })
}
