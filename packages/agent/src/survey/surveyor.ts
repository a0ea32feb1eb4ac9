/**
 * Surveys the machine on which the agent runs.
 *
 * @module
 */

import type { Survey } from '../registrations.ts'
import { rememberedBridges } from './host-bridges.ts'
import { readMachineFacts } from './machine-facts.ts'
import type { NetworkChoice } from './network-choice.ts'
import { isInContainer } from './own-container.ts'
import { procReader } from './proc-reader.ts'
import { parsePasswd } from './process-facts.ts'
import { SocketScanner } from './socket-scanner.ts'

export interface SurveyorOptions {
  /** Yields to other work. Awaited regularly while thousands of links are read. */
  readonly breathe: () => Promise<void>
  /** Replaces the hostname of the system. */
  readonly hostname?: string | undefined
  /** True to read the arguments of processes. */
  readonly withArguments: boolean
  readonly choice: NetworkChoice | undefined
}

/** Returns a function that surveys this machine. Calls must not overlap. */
export function machineSurveyor({
  breathe,
  hostname,
  withArguments,
  choice,
}: SurveyorOptions): () => Promise<Survey> {
  const etc = procReader('/etc')
  const proc = procReader()
  const osRelease = etc.text('os-release')
  const bridgesAmong = rememberedBridges({ proc, devices: procReader('/sys/class/net') })
  const place = { isInContainer: isInContainer({ proc, root: procReader('') }) }
  const users = () => parsePasswd(etc.text('passwd') ?? '')
  const scanner = new SocketScanner({
    proc,
    state: procReader('/var'),
    users,
    breathe,
    withArguments,
  })
  return async () => {
    const ipv6Table = proc.text('net/if_inet6')
    const facts = readMachineFacts(osRelease, bridgesAmong, { choice, ipv6Table })
    const machine = hostname === undefined ? facts : { ...facts, hostname }
    return { machine, ...place, scan: await scanner.scan() }
  }
}
