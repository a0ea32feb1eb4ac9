/**
 * Keeps the program that `register` runs in the registry while it answers.
 *
 * @module
 */

import type { Registrar, Registration } from '@rollcall/client'
import { systemClock, together, untilAborted } from '@rollcall/runtime'
import type { HealthCheck } from './health-check.ts'

/** Until the first success, so that a program is registered soon after its start. */
const FIRST_CHECKS_EVERY_MS = 200
const CHECK_EVERY_MS = 2_000
/** A single failure may be an accident. */
const DOWN_AFTER_FAILURES = 2

export interface ListedProgram {
  readonly registration: Registration
  readonly registrar: Registrar
  /** Undefined: the program is registered as soon as it runs. */
  readonly check: HealthCheck | undefined
  readonly warn: (line: string) => void
}

/** Runs until `signal` aborts, then cancels the registration within 3 s. */
export function keepListed(program: ListedProgram, signal: AbortSignal): Promise<void> {
  return together(program.registrar, { run: (ending) => followHealth(program, ending) }).run(signal)
}

async function followHealth(
  { registrar, registration, check, warn }: ListedProgram,
  signal: AbortSignal,
): Promise<void> {
  let state: 'starting' | 'up' | 'down' = 'starting'
  let failures = 0
  const everyMs = () => (state === 'starting' ? FIRST_CHECKS_EVERY_MS : CHECK_EVERY_MS)
  do {
    const problem = await check?.()
    if (signal.aborted) return
    failures = problem === undefined ? 0 : failures + 1
    if (problem === undefined && state !== 'up') {
      state = 'up'
      registrar.put(registration)
    } else if (state === 'up' && failures === DOWN_AFTER_FAILURES) {
      state = 'down'
      warn(`${registration.service} is down: ${problem}.`)
      registrar.put({ ...registration, body: { ...registration.body, status: 'down' } })
    }
    if (!check) await untilAborted(signal)
  } while (await systemClock.sleep(everyMs(), signal))
}
