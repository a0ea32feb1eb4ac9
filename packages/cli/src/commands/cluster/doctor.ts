/**
 * `rollcall doctor`: prints the risks of all nodes, their machines and their cluster.
 *
 * @module
 */

import type { Command } from 'commander'
import { CHECKS, countText, invalidArgument } from '@rollcall/protocol'
import { wantsJson, withClientOptions, type ClientFlags } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { EXIT } from '../../errors.ts'
import { jsonLine } from '../../io/output.ts'
import { environmentOf } from '../run/server.ts'
import { drainedMachineText } from '../services/drained-machines.ts'
import { examineCluster, examinerOf, type ClusterExamination } from './examine-cluster.ts'
import { ANSWER, PROBE, type ClientChecks } from './examine-node.ts'
import { memoryLines } from './node-memory.ts'
import type { ProbeResult } from './probe/probe.ts'

interface DoctorFlags extends ClientFlags {
  readonly data?: string
  readonly config?: string
  readonly ignore?: readonly string[]
  readonly probe?: true
}

interface ShownRisk {
  /** The nodes that the message calls "this node". */
  readonly nodes: readonly string[]
  readonly check: string
  readonly message: string
}

const NAMES: readonly string[] = [ANSWER, PROBE, ...CHECKS]

export function addDoctor(program: Command, context: CommandContext): void {
  const command = program
    .command('doctor')
    .description('check all nodes of the cluster, their machines and their connections for risks')
    .option('--data <DIR>', 'data folder to check if no node answers (env: ROLLCALL_DATA)')
    .option('--config <FILE>', 'configuration to check if no node answers (env: ROLLCALL_CONFIG)')
    .option('--probe', 'also write and read test data at each address, and query DNS and gRPC')
    .option('--ignore <CHECK,…>', `skip these checks: ${NAMES.join(', ')}`, parseChecks)
  withClientOptions(command).action(async (flags: DoctorFlags) => {
    const cluster = await examineCluster(examinerOf(flags, context))
    const probed = await probeIfAsked(cluster, flags, context)
    const further = [...(await examineWithoutNode(cluster, flags, context)), ...probed]
    const isWanted = (check: string): boolean => !flags.ignore?.includes(check)
    const ofClient = [...cluster.servers, ...further].flatMap(({ checks }) => checks)
    const checks = [...cluster.checks, ...ofClient].filter(isWanted).length
    const risks = risksOf(cluster, further, isWanted)
    const memory = isWanted('memory') ? cluster.servers.flatMap((one) => one.memory ?? []) : []
    const drainedMachines =
      cluster.servers.find((one) => one.drainedMachines)?.drainedMachines ?? []
    const { unexamined } = cluster
    const notes = [cluster, ...probed].flatMap((one) => one.notes)
    const { out, err } = context.io
    if (flags.json ?? wantsJson(context.env)) {
      const facts = {
        ...(memory.length > 0 && { memory }),
        ...(notes.length > 0 && { notes }),
        ...(drainedMachines.length > 0 && { drainedMachines }),
        ...(unexamined.length > 0 && { unexamined }),
      }
      out(jsonLine({ checks, risks: risks.flatMap(perNode), ...facts }))
    } else {
      // Scripts read each line of stdout as a risk.
      for (const line of memory.flatMap(memoryLines)) err(line)
      for (const note of notes) err(note)
      for (const drain of drainedMachines) err(drainedMachineText(drain))
      if (risks.length === 0) out(`No risks found in ${countText(checks, 'check')}.`)
      for (const { nodes, message } of risks)
        out(nodes.length === 0 ? message : `${nodes.join(', ')}: ${message}`)
    }
    if (risks.length > 0) context.exitWith(EXIT.failed)
  })
}

function parseChecks(text: string): readonly string[] {
  const checks = text.split(',')
  const unknown = checks.find((check) => !NAMES.includes(check))
  if (unknown === undefined) return checks
  throw invalidArgument(`--ignore must be a list of ${NAMES.join(', ')}, not "${unknown}".`)
}

async function probeIfAsked(
  cluster: ClusterExamination,
  flags: DoctorFlags,
  context: CommandContext,
): Promise<ProbeResult[]> {
  if (!flags.probe) return []
  if (flags.ignore?.includes(PROBE)) {
    context.warn(`--probe has no effect, since --ignore names the check ${PROBE}.`)
    return []
  }
  const { probeCluster } = await import('./probe/probe.ts')
  return [await probeCluster(cluster, flags, context)]
}

/** Checks the given configuration if no node has answered. */
async function examineWithoutNode(
  { servers }: ClusterExamination,
  flags: DoctorFlags,
  context: CommandContext,
): Promise<ClientChecks[]> {
  const { data, config } = flags
  const isGiven = Boolean(
    data ?? config ?? context.env['ROLLCALL_DATA'] ?? context.env['ROLLCALL_CONFIG'],
  )
  const isSilent = servers.every(({ failure }) => failure !== undefined)
  for (const name of ['data', 'config'] as const) {
    if (isSilent || flags[name] === undefined) continue
    context.warn(`--${name} has no effect, since a node answers and checks its own configuration.`)
  }
  if (!isGiven || !isSilent) return []
  const server = await context.loadServer()
  const { checks, risks } = await server.checkConfig({
    flags: { data, config },
    env: environmentOf(context),
    warn: context.warn,
  })
  return [{ checks, risks: risks.map((risk) => ({ node: null, ...risk })) }]
}

/**
 * Returns the risks of the wanted checks. A cause that makes several checks fail is listed under
 * the first of them that is wanted.
 */
function risksOf(
  cluster: ClusterExamination,
  further: readonly ClientChecks[],
  isWanted: (check: string) => boolean,
): ShownRisk[] {
  const ofClient = [...cluster.ownRisks, ...further.flatMap(({ risks }) => risks)]
  return [
    ...ofClient
      .filter(({ check }) => isWanted(check))
      .map(({ node, ...risk }) => ({ nodes: node === null ? [] : [node], ...risk })),
    ...cluster.risks.flatMap(({ nodes, message, ...cause }) => {
      const check = [cause.check, ...cause.affects].find(isWanted)
      return check === undefined ? [] : { nodes, check, message }
    }),
  ]
}

/** Returns one entry for each node of a risk, since scripts filter risks by the field `node`. */
function perNode({ nodes, check, message }: ShownRisk): ClientChecks['risks'] {
  return (nodes.length === 0 ? [null] : nodes).map((node) => ({ node, check, message }))
}
