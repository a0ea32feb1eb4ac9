/**
 * Steps that several scenarios share.
 *
 * @module
 */

import { execFileSync } from 'node:child_process'
import { startOurNode, type OurNode, type OurNodeOptions } from '../tools/our-node.ts'
import { DRIVER_CORE, MEASURED_CORE, type Bench } from './scenario.ts'

/** 64 concurrent requests, as in every run against etcd. */
export const CONNECTIONS = 64

/** Starts a node for a scenario on the measured core. */
export function ourNode(
  { command }: Bench,
  options: Omit<OurNodeOptions, 'core'> = {},
): Promise<OurNode> {
  return startOurNode({ core: MEASURED_CORE, command, ...options })
}

/** Moves this process to the core of the load, for scenarios in which it is the client. */
export function leaveMeasuredCore(): void {
  execFileSync('taskset', ['-a', '-c', '-p', String(DRIVER_CORE), String(process.pid)])
}
