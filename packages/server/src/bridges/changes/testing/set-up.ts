import { changeSentence, changeSubject, type ChangeRow } from '@rollcall/protocol'
import { start } from '@rollcall/runtime'
import { setUpNode, type TestNode } from '../../../operations/testing/set-up.ts'
import type { PlanesSetUp } from '../../../testing/planes-harness.ts'
import type { ChangesRequest } from '../changes.ts'

export interface RecordingNode extends TestNode {
  /** Returns the rows as a caller with all rights reads them, oldest first. */
  readonly told: (request?: Partial<ChangesRequest>) => Promise<string[]>
  /** Resolves a call while the timers between its slices run. */
  readonly settled: <T>(call: Promise<T>) => Promise<T>
}

export function linesOf(rows: readonly ChangeRow[]): string[] {
  return rows.map((row) => `${changeSubject(row)} ${changeSentence(row)}`).reverse()
}

export async function setUpRecording(setUp?: PlanesSetUp): Promise<RecordingNode> {
  const t = await setUpNode(setUp)
  const running = start(t.recorder)
  const settled = async <T>(call: Promise<T>): Promise<T> => {
    const state = { isDone: false }
    const watched = call.finally(() => (state.isDone = true))
    watched.catch(() => {})
    while (!state.isDone) await t.clock.advance(0)
    return watched
  }
  return {
    ...t,
    settled,
    told: async (request) =>
      linesOf((await settled(t.planes.changes.list({ limit: 100, ...request }))).changes),
    async [Symbol.asyncDispose]() {
      await running[Symbol.asyncDispose]()
      await t[Symbol.asyncDispose]()
    },
  }
}
