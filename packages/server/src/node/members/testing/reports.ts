/**
 * Reports of other nodes, for tests.
 *
 * @module
 */

import type { OwnMemberView } from '@rollcall/protocol'
import type { NodeReport } from '../reports.ts'

/** By default a node without `--raft` and without a cluster. Its address is `<node>:1`. */
export function report(node: string, more: Partial<NodeReport> = {}): NodeReport {
  const none = { identity: undefined, members: [], hasLeader: false, member: undefined }
  return { node, zone: 'east', startedAtMs: 1_000, address: `${node}:1`, ...none, ...more }
}

export function member(state: OwnMemberView['state'], more: Partial<OwnMemberView> = {}) {
  return { state, url: 'http://raft:1', ...more }
}
