/**
 * Collects the observations of the servers and of all other nodes that they know, and draws the
 * conclusions from them.
 *
 * @module
 */

import {
  isRegistryError,
  type Diagnosis,
  type NodeObservations,
  type ObservedPeer,
  type UnexaminedNode,
} from '@rollcall/protocol'
import { addressOf, conclude, type Conclusions } from '@rollcall/protocol/diagnosis'
import { systemClock } from '@rollcall/runtime'
import { tryPort } from '@rollcall/runtime/try-port'
import {
  connect,
  registrySettings,
  type ClientFlags,
  type Connection,
} from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { examineNode, type ClientRisk, type NodeExamination } from './examine-node.ts'
import { ownRisksOf } from './own-risks.ts'

export interface Examiner {
  readonly servers: readonly string[]
  /** Connects to one server, with the credentials of the command. */
  readonly connect: (server: string, timeoutMs?: number) => Promise<Connection>
  readonly warn: (message: string) => void
}

export interface ClusterExamination extends Conclusions {
  /** One for each given server. */
  readonly servers: readonly NodeExamination[]
  readonly observations: readonly NodeObservations[]
  readonly unexamined: readonly UnexaminedNode[]
  /** The nodes without a report whose port accepts connections of the command. */
  readonly listening: readonly string[]
  /** What the command has found itself, without the causes that the nodes already explain. */
  readonly ownRisks: readonly ClientRisk[]
}

/** A node for which there is no report, as the reporting nodes see it. */
interface Missing {
  readonly id: string
  readonly url: string
  readonly isHeard: boolean
}

type Visit = { readonly id: string } & (
  | { readonly diagnosis: Diagnosis }
  | { readonly reason: string; readonly isListening: boolean }
)

/** Longer than a node needs for its report. The address may be one that only the nodes can reach. */
const VISIT_WITHIN_MS = 5_000
const CONNECT_WITHIN_MS = 1_000

export function examinerOf(flags: ClientFlags, context: CommandContext): Examiner {
  return {
    servers: registrySettings(flags, context.env).servers,
    connect: (server, timeout) =>
      connect({ ...(timeout !== undefined && { timeout }), ...flags, server }, context),
    warn: context.warn,
  }
}

export async function examineCluster(examiner: Examiner): Promise<ClusterExamination> {
  const servers = await Promise.all(
    examiner.servers.map(async (server) => {
      await using connection = await examiner.connect(server)
      return await examineNode(connection.client, server, examiner.warn)
    }),
  )
  const given = servers.flatMap(({ diagnosis }) => diagnosis ?? [])
  const relayed = await relayedBy(servers, examiner)
  const missing = missingIn(given, relayed)
  const visits = await Promise.all(missing.map((node) => visit(node, examiner)))

  const diagnoses = [
    ...given,
    ...visits.flatMap((one) => ('diagnosis' in one ? one.diagnosis : [])),
  ]
  const failed = visits.flatMap((one) => ('reason' in one ? one : []))
  const observations = [...diagnoses.flatMap((one) => one.observations ?? []), ...relayed]
  const unexamined = failed.map(({ id, reason }) => ({ node: id, reason }))
  const listening = failed.filter(({ isListening }) => isListening).map(({ id }) => id)
  const conclusions = conclude({
    observations,
    sentences: diagnoses.filter((one) => one.observations === undefined),
    listening,
    unexamined,
  })
  const known = { ...conclusions, servers, observations, unexamined, listening }
  return { ...known, ownRisks: servers.flatMap((server) => ownRisksOf(server, known)) }
}

/** Asks the given servers to relay the reports of the other nodes that they can reach. */
async function relayedBy(
  servers: readonly NodeExamination[],
  examiner: Examiner,
): Promise<NodeObservations[]> {
  const given = servers.flatMap(({ diagnosis }) => diagnosis ?? [])
  const wanted = new Set(missingIn(given, []).map(({ url }) => url))
  const relays = servers.filter(({ diagnosis }) => {
    const peers = diagnosis?.observations?.peers ?? []
    // One relay for each node is enough.
    return (
      peers.filter(({ url, http }) => http?.outcome === 'reached' && wanted.delete(url)).length > 0
    )
  })
  const answers = await Promise.all(
    relays.map(async ({ url }) => {
      await using connection = await examiner.connect(url)
      return await connection.client.diagnoseCluster().then(
        ({ observations }) => observations,
        (error: unknown) => {
          // The command then asks the missing nodes directly, or lists them as not examined.
          if (!isRegistryError(error)) throw error
          return []
        },
      )
    }),
  )
  return answers.flat()
}

function missingIn(given: readonly Diagnosis[], relayed: readonly NodeObservations[]): Missing[] {
  const reports = [...given.flatMap(({ observations }) => observations ?? []), ...relayed]
  const isExamined = ({ id, url }: ObservedPeer, zone: string): boolean =>
    reports.some(
      (one) =>
        one.node === id &&
        one.zone === zone &&
        (url === '' || addressOf(one.url) === addressOf(url)),
    ) || given.some(({ node, observations }) => node === id && observations === undefined)
  const missing = new Map<string, Missing>()
  for (const { zone, peers } of reports) {
    for (const peer of peers.filter((one) => !isExamined(one, zone))) {
      const key = `${zone} ${peer.id}`
      const known = missing.get(key)
      if (known?.isHeard !== true && (peer.url !== '' || !known))
        missing.set(key, { id: peer.id, url: peer.url, isHeard: peer.state === 'heard' })
    }
  }
  return [...missing.values()]
}

/** Whether the token is as well protected on its way to `url` as on its way to the given servers. */
export function keepsTls(url: string, servers: readonly string[]): boolean {
  return url.startsWith('https:') || servers.every((one) => !one.startsWith('https:'))
}

/** Asks a node at the address that it advertises. */
async function visit({ id, url, isHeard }: Missing, examiner: Examiner): Promise<Visit> {
  if (url === '') return { id, reason: 'its address is unknown.', isListening: false }
  const state = await tryPort(addressOf(url), { clock: systemClock, withinMs: CONNECT_WITHIN_MS })
  const isListening = state === 'open'
  // Another program may have the address of a silent node by now, and must not get the token.
  const isTrusted = isHeard && keepsTls(url, examiner.servers)
  if (!isListening || !isTrusted) {
    const isGiven = examiner.servers.some((server) => new URL(server).host === addressOf(url))
    const step = isGiven
      ? ''
      : ` To ask it directly, add its URL to --server; it advertises ${url}.`
    const reason = `no node could pass on its report.${step}`
    return { id, reason, isListening }
  }
  try {
    await using connection = await examiner.connect(url, VISIT_WITHIN_MS)
    const diagnosis = await connection.client.diagnose()
    if (diagnosis.node === id) return { id, diagnosis }
    return { id, reason: `its address ${url} leads to ${diagnosis.node}.`, isListening: false }
  } catch (error) {
    if (!isRegistryError(error)) throw error
    return { id, reason: error.message, isListening }
  }
}
