/**
 * What the agent does after it has lost the instance of its machine.
 *
 * @module
 */

import { Registrar, type RollcallClient } from '@rollcall/client'
import { MACHINE_SERVICE } from '@rollcall/protocol'
import { isSystemError, together, untilAborted, type Surroundings } from '@rollcall/runtime'
import { NameWait } from './name-wait.ts'
import { listed, type Survey } from './registrations.ts'
import type { MachineLoss } from './self-registration.ts'

export interface StandByOptions extends Surroundings {
  readonly client: RollcallClient
  readonly loss: MachineLoss
  readonly survey: () => Promise<Survey>
  /** When this agent started, in epoch milliseconds. */
  readonly startedAtMs: number
  readonly print: (line: string) => void
  readonly signal: AbortSignal
}

/**
 * Resolves when the agent may register again, or when `signal` aborts. If somebody has cancelled
 * the machine's instance, the agent never registers again, so this waits for `signal`.
 */
export async function standBy(options: StandByOptions): Promise<void> {
  const { loss, signal, log, print } = options
  const { id } = loss.machine
  if (loss.isCancelled) {
    const reason = `Somebody has cancelled the instance "${id}" of "${MACHINE_SERVICE}". This agent lists no services until you restart it.`
    log.warn({ reason }, 'this machine was cancelled')
    return untilAborted(signal)
  }
  await waitForName(options)
  if (!signal.aborted) print(`The name "${id}" is free again.`)
}

async function waitForName(options: StandByOptions): Promise<void> {
  const { client, loss, survey, startedAtMs, signal, clock, random, log } = options
  const common = { client, clock, random, log }
  let known = loss.addresses
  const addresses = async (): Promise<string> => {
    try {
      known = listed((await survey()).machine.addresses)
    } catch (error) {
      if (!isSystemError(error)) throw error
    }
    return known
  }
  const registrar = new Registrar({ ...common, onLost: () => wait.refused() })
  const own = { machine: loss.machine, addresses, startedAtMs, pid: process.pid }
  const wait: NameWait = new NameWait({ ...common, ...own, registrar })
  // A server that never answers must not delay the stop.
  const run = (stopping: AbortSignal): Promise<void> =>
    Promise.race([wait.run(stopping), untilAborted(stopping)])
  await together(registrar, { run }).run(signal)
}
