/**
 * Passes on the sentences of nodes that send no observations. Such a node advises to remove or
 * replace each node that it does not reach, even if it is the one that is cut off.
 *
 * @module
 */

import type { Diagnosis } from '../cluster/diagnosis.ts'
import type { Cause } from './cause.ts'
import { withVerb } from './phrases.ts'

/**
 * These patterns match the advice of earlier releases, whose wording is fixed. The capture group
 * has the names of the nodes.
 */
const REMOVAL = /; start \S+ again, or remove it with "rollcall members remove (\S+)"\.$/
const REPLACEMENT = /(?<=\(([^()]*)\)); start each again, or replace it\.$/
const RECOVERY =
  / Start (?:them|the others); if they are lost for good, run "rollcall members recover" against a remaining one\./

export function earlierReleaseCauses(diagnosis: Diagnosis, running: readonly string[]): Cause[] {
  const { node, risks, notes = [] } = diagnosis
  return [
    ...risks.map(({ check, message }) => ({
      check,
      nodes: [node],
      message: withSafeAdvice(message, running),
    })),
    ...notes.map((message): Cause => ({ check: 'catalog', message, isNote: true })),
  ]
}

function withSafeAdvice(message: string, running: readonly string[]): string {
  const advice = REMOVAL.exec(message) ?? REPLACEMENT.exec(message)
  if (!advice)
    return message.replace(RECOVERY, ' Check that the other nodes run, and reach each other.')
  const observed = message.slice(0, advice.index)
  const answering = (advice[1] ?? '').split(', ').filter((id) => running.includes(id))
  if (answering.length === 0)
    return `${observed}. This node may also be cut off, so check the machines and the ports before you remove or replace anything.`
  return `${observed}. But ${withVerb(answering, 'is', 'are')} running, so check the ports between the nodes, and remove nothing.`
}
