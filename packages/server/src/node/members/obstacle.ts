/**
 * Explains why a node does not reach its catalog. Pure.
 *
 * A recovery loses writes and ends all locks. So the advice to recover needs evidence: a request
 * that has timed out is none.
 *
 * @module
 */

export const NOT_JOINED =
  'The member of this node has not joined the other members yet. If this lasts, check that the raft ports are open, and run "rollcall doctor".'
const FOUNDING = 'The nodes are founding their catalog; try again in a few seconds.'
const NO_ANSWER =
  'No majority of the members of the catalog has answered yet; try again in a few seconds. If this lasts, check that the raft ports are open, and run "rollcall doctor".'
const NO_MAJORITY =
  'This node reaches no majority of the members of the catalog. Start the others; if they are lost for good, run "rollcall members recover" against a remaining one.'

export interface ObstacleFacts {
  /** The member of this node; undefined without `--raft`. */
  readonly own: { readonly problem: string | undefined } | undefined
  readonly tunnelProblem: string | undefined
  /** Whether the node has ever joined a cluster. */
  readonly hasCluster: boolean
  /** The ids of the nodes with a vote. */
  readonly voters: readonly string[]
  /** The ids of the nodes that run, and whose members work or may still start. */
  readonly running: readonly string[]
  /** False while the node starts or stops, since the other nodes may do the same. */
  readonly isLasting: boolean
}

export function obstacleOf(facts: ObstacleFacts): string {
  const { own, tunnelProblem, hasCluster } = facts
  if (own) return own.problem ?? (hasCluster ? withoutMajority(facts) : FOUNDING)
  const details = tunnelProblem === undefined ? '' : ` (${tunnelProblem})`
  const remedy = hasCluster
    ? withoutMajority(facts)
    : 'Start the nodes with --raft, or correct --join.'
  return `No other node connects this one to the catalog${details}. ${remedy}`
}

function withoutMajority({ voters, running, isLasting }: ObstacleFacts): string {
  const count = voters.filter((id) => running.includes(id)).length
  return isLasting && count <= voters.length / 2 ? NO_MAJORITY : NO_ANSWER
}
