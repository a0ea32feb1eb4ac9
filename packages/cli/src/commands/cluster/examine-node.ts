/**
 * Asks a node for its risks, and checks what only a client can see: whether the node answers, its
 * clock, the certificate of an `https` server, and whether an old node has the memory for an upgrade.
 *
 * @module
 */

import { once } from 'node:events'
import { connect as connectTls } from 'node:tls'
import type { RollcallClient } from '@rollcall/client'
import {
  isRegistryError,
  withoutBrackets,
  type Diagnosis,
  type DrainedMachine,
  type RegistryError,
  type Risk,
} from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import { inCommandTerms } from '../../command-terms.ts'
import { ifAnswered } from '../../errors.ts'
import { formatDuration } from '../../options/durations.ts'
import { memoryIn, upgradeRisks, type NodeMemory } from './node-memory.ts'

/** The name of the check that tests whether the node answers. */
export const ANSWER = 'answer'
/** The name of the check that `--probe` adds. */
export const PROBE = 'probe'

/** A risk that this command has found. */
export interface ClientRisk {
  /** The node that the message calls "this node". */
  readonly node: string | null
  readonly check: string
  readonly message: string
}

export interface ClientChecks {
  readonly checks: readonly string[]
  readonly risks: readonly ClientRisk[]
}

export interface NodeExamination extends ClientChecks {
  readonly url: string
  /** Undefined if the node has sent no diagnosis. */
  readonly diagnosis?: Diagnosis
  /** Why the node has sent no diagnosis. */
  readonly failure?: RegistryError
  readonly memory?: NodeMemory | undefined
  /** Undefined if the node does not list them, or the caller may not read services. */
  readonly drainedMachines?: readonly DrainedMachine[] | undefined
}

const CLOCKS_APART_MS = 60_000
const WARN_BEFORE_MS = 30 * 86_400_000
const CONNECT_WITHIN_MS = 3_000

/** Examines the node at `url`, which must be the only server of `client`. */
export async function examineNode(
  client: RollcallClient,
  url: string,
  warn: (message: string) => void,
): Promise<NodeExamination> {
  const certificate = await examineCertificate(url)
  try {
    const diagnosis = await client.diagnose()
    const { node } = diagnosis
    // The node reads its clock at the end of its checks.
    const nowMs = systemClock.wallMs()
    const memory = await readMemory(client, node, warn)
    const ofUpgrade = memory ? upgradeRisks(memory) : []
    return {
      url,
      diagnosis,
      memory,
      drainedMachines: await ifAnswered(client.machines.drains()),
      checks: [ANSWER, 'clocks', ...certificate.checks],
      risks: [
        ...certificate.risks,
        ...clockRisks(diagnosis, nowMs).map((risk) => ({ node: null, ...risk })),
        ...ofUpgrade.map((message) => ({ node, check: 'memory', message })),
      ],
    }
  } catch (error) {
    if (!isRegistryError(error)) throw error
    if (error.code === 'invalid_argument') throw error
    return {
      url,
      failure: error,
      checks: [ANSWER, ...certificate.checks],
      risks: certificate.risks,
    }
  }
}

async function readMemory(
  client: RollcallClient,
  node: string,
  warn: (message: string) => void,
): Promise<NodeMemory | undefined> {
  try {
    return memoryIn(node, await client.metricsText())
  } catch (error) {
    if (!isRegistryError(error)) throw error
    warn(`The memory of ${node} is not shown, since its metrics cannot be read: ${error.message}`)
    return undefined
  }
}

/** A node that is known to run, although it has not answered. */
export interface RunningNode {
  readonly id: string
  /** Whether its port accepts connections of the command. */
  readonly isListening: boolean
}

/** Describes a server without a diagnosis. */
export function answerRisk(
  url: string,
  error: RegistryError,
  running: RunningNode | undefined,
): ClientRisk {
  return { node: null, check: ANSWER, message: inCommandTerms(silenceText(error, url, running)) }
}

function silenceText(error: RegistryError, url: string, running: RunningNode | undefined): string {
  if (error.code === 'route_not_found') {
    return `The node at ${url} is older than this command and cannot check itself; update it.`
  }
  if (error.code === 'unauthenticated' && error.message.startsWith('This node needs a token')) {
    return `${error.message} If the command has one, check that no proxy at ${url} removes the header "Authorization".`
  }
  const hasAdvice = url.startsWith('https:') && 'advice' in error.details
  if (hasAdvice || error.code !== 'unavailable') return error.message
  if (running === undefined) return `${error.message} Start the node, or correct --server.`
  if (running.isListening)
    return `${error.message} The port of ${running.id} is open, so its process may hang or be overloaded.`
  return `${error.message} The node ${running.id} is running, so check the name and the port from this machine.`
}

function clockRisks({ node, nowMs }: Diagnosis, ownMs: number): Risk[] {
  const apartMs = Math.round((nowMs - ownMs) / 1_000) * 1_000
  if (Math.abs(apartMs) <= CLOCKS_APART_MS) return []
  const side = apartMs > 0 ? 'ahead of' : 'behind'
  const message = `The clock of ${node} is ${formatDuration(Math.abs(apartMs))} ${side} the clock of this machine; synchronize both, for example with NTP.`
  return [{ check: 'clocks', message }]
}

async function examineCertificate(url: string): Promise<ClientChecks> {
  const expiresMs = url.startsWith('https:') ? await expiryOf(new URL(url)) : undefined
  if (expiresMs === undefined) return { checks: [], risks: [] }
  const check = 'certificates'
  const nowMs = systemClock.wallMs()
  if (expiresMs - nowMs > WARN_BEFORE_MS) return { checks: [check], risks: [] }
  const verb = expiresMs <= nowMs ? 'expired' : 'expires'
  const day = new Date(expiresMs).toISOString().slice(0, 10)
  const message = `The certificate of ${url} ${verb} on ${day}; replace it.`
  return { checks: [check], risks: [{ node: null, check, message }] }
}

/**
 * Returns when the server's certificate expires, even if the certificate is invalid. Returns
 * undefined if the server does not answer.
 */
async function expiryOf({ hostname, port }: URL): Promise<number | undefined> {
  const host = withoutBrackets(hostname)
  const socket = connectTls({ host, port: Number(port || 443), rejectUnauthorized: false })
  try {
    const signal = AbortSignal.timeout(CONNECT_WITHIN_MS)
    await once(socket, 'secureConnect', { signal })
    const expiresMs = Date.parse(socket.getPeerCertificate().valid_to)
    // Otherwise the node would log a failed handshake.
    await once(socket.end(), 'finish', { signal })
    return expiresMs
  } catch {
    // The request to the node reports the failure.
    return undefined
  } finally {
    socket.destroy()
  }
}
