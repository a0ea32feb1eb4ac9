/**
 * Steps that several scenarios share.
 *
 * @module
 */

import { startOurNode, type OurNode, type OurNodeOptions } from '../tools/our-node.ts'
import { MEASURED_CORE, type Bench } from './scenario.ts'

/** 64 concurrent requests, as in every run against etcd. */
export const CONNECTIONS = 64

/** Starts a node for a scenario on the measured core. */
export function ourNode(
  { command }: Bench,
  options: Omit<OurNodeOptions, 'core'> = {},
): Promise<OurNode> {
  return startOurNode({ core: MEASURED_CORE, command, ...options })
}
