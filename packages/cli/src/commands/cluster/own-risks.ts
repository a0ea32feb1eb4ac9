/**
 * Selects what the command itself has found at a server, and omits what the nodes already report.
 *
 * @module
 */

import type { NodeObservations } from '@rollcall/protocol'
import { addressOf, skewedNodes } from '@rollcall/protocol/diagnosis'
import { answerRisk, type ClientRisk, type NodeExamination } from './examine-node.ts'

export interface KnownOfCluster {
  readonly servers: readonly NodeExamination[]
  readonly observations: readonly NodeObservations[]
  readonly running: readonly string[]
  readonly listening: readonly string[]
}

export function ownRisksOf(server: NodeExamination, known: KnownOfCluster): ClientRisk[] {
  const { url, failure, risks } = server
  if (failure) {
    const peers = known.observations.flatMap((one) => one.peers)
    const id = peers.find((peer) => addressOf(peer.url) === new URL(url).host)?.id
    const isRunning = id !== undefined && known.running.includes(id)
    const running = isRunning ? { id, isListening: known.listening.includes(id) } : undefined
    const risk = answerRisk(url, failure, running)
    const isAmbiguous = known.servers.length > 1 && !risk.message.includes(url)
    return [...risks, isAmbiguous ? { ...risk, message: `${url}: ${risk.message}` } : risk]
  }
  return risks.filter(({ check }) => !isReported(check, server, known))
}

/** Whether the nodes have already reported what a check of the command has found at a server. */
function isReported(
  check: string,
  { url, diagnosis }: NodeExamination,
  known: KnownOfCluster,
): boolean {
  if (!diagnosis) return false
  const { node, risks, observations } = diagnosis
  if (check === 'clocks') return skewedNodes(known.observations).includes(node)
  // At another address than the advertised one, the certificate may be that of a proxy.
  const isDirect = observations !== undefined && addressOf(observations.url) === new URL(url).host
  return check === 'certificates' && isDirect && risks.some((risk) => risk.check === check)
}
