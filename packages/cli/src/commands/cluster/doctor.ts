/**
 * `rollcall doctor`: prints the risks of nodes, their machines and their cluster.
 *
 * @module
 */

import type { Command } from 'commander'
import { CHECKS, countText, invalidArgument } from '@rollcall/protocol'
import {
  connect,
  registrySettings,
  wantsJson,
  withClientOptions,
  type ClientFlags,
} from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { EXIT } from '../../errors.ts'
import { jsonLine } from '../../io/output.ts'
import { environmentOf } from '../run/server.ts'
import { drainedMachineText } from '../services/drained-machines.ts'
import { ANSWER, examineNode, type NodeExamination } from './examine-node.ts'
import { memoryLines } from './node-memory.ts'

interface DoctorFlags extends ClientFlags {
  readonly data?: string
  readonly config?: string
  readonly ignore?: readonly string[]
}

const NAMES: readonly string[] = [ANSWER, ...CHECKS]

export function addDoctor(program: Command, context: CommandContext): void {
  const command = program
    .command('doctor')
    .description('check the nodes named in --server, their machines and their cluster for risks')
    .option('--data <DIR>', 'data folder to check if no node answers (env: ROLLCALL_DATA)')
    .option('--config <FILE>', 'configuration to check if no node answers (env: ROLLCALL_CONFIG)')
    .option('--ignore <CHECK,…>', `skip these checks: ${NAMES.join(', ')}`, parseChecks)
  withClientOptions(command).action(async (flags: DoctorFlags) => {
    const examined = await examine(flags, context)
    const isWanted = (check: string) => !flags.ignore?.includes(check)
    const checks = examined.flatMap((one) => one.checks).filter(isWanted)
    const risks = examined.flatMap((one) => one.risks).filter(({ check }) => isWanted(check))
    const memory = isWanted('memory') ? examined.flatMap((one) => one.memory ?? []) : []
    const drainedMachines = examined.find((one) => one.drainedMachines)?.drainedMachines ?? []
    const notes = [...new Set(examined.flatMap((one) => one.notes ?? []))]
    const { out, err } = context.io
    if (flags.json ?? wantsJson(context.env)) {
      const facts = {
        ...(memory.length > 0 && { memory }),
        ...(notes.length > 0 && { notes }),
        ...(drainedMachines.length > 0 && { drainedMachines }),
      }
      out(jsonLine({ checks: checks.length, risks, ...facts }))
    } else {
      // Scripts read each line of stdout as a risk.
      for (const line of memory.flatMap(memoryLines)) err(line)
      for (const note of notes) err(note)
      for (const drain of drainedMachines) err(drainedMachineText(drain))
      if (risks.length === 0) out(`No risks found in ${countText(checks.length, 'check')}.`)
      for (const { node, message } of risks) out(node === null ? message : `${node}: ${message}`)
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

/** Examines each node, or the given configuration if none of them answers. */
async function examine(flags: DoctorFlags, context: CommandContext): Promise<NodeExamination[]> {
  const { servers } = registrySettings(flags, context.env)
  const nodes = await Promise.all(
    servers.map(async (server) => {
      await using connection = await connect({ ...flags, server }, context)
      return await examineNode(connection.client, server, context.warn)
    }),
  )
  const { ROLLCALL_DATA: data, ROLLCALL_CONFIG: config } = context.env
  const isGiven = Boolean(flags.data ?? flags.config ?? data ?? config)
  const isSilent = nodes.every(({ risks }) => risks.some(({ check }) => check === ANSWER))
  for (const name of ['data', 'config'] as const) {
    if (isSilent || flags[name] === undefined) continue
    context.warn(`--${name} has no effect, since a node answers and checks its own configuration.`)
  }
  return isGiven && isSilent ? [...nodes, await examineConfig(flags, context)] : nodes
}

async function examineConfig(
  { data, config }: DoctorFlags,
  context: CommandContext,
): Promise<NodeExamination> {
  const server = await context.loadServer()
  const { checks, risks } = await server.checkConfig({
    flags: { data, config },
    env: environmentOf(context),
    warn: context.warn,
  })
  return { checks, risks: risks.map((risk) => ({ node: null, ...risk })) }
}
