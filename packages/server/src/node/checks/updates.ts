/**
 * Finds the node and the agents that still run files which an update has replaced. The packages
 * restart nothing and silence `needrestart`, so a security fix would otherwise stay unused.
 *
 * A replacement is a note at first, and a risk once it has lasted longer than a rolling upgrade.
 *
 * @module
 */

import { MACHINE_SERVICE, RESTART_METADATA_KEY, type RestartNeed } from '@rollcall/protocol'
import { Slices, type Clock } from '@rollcall/runtime'
import { RELEASE_FILES } from '@rollcall/runtime/installed-files'
import {
  isRestartOverdue,
  readReplacedFiles,
  type ReplacedFile,
} from '@rollcall/runtime/replaced-files'
import type { InstancePlane } from '../../instances/index.ts'

export interface UpdateParts {
  readonly instances: Pick<InstancePlane, 'elsewhere' | 'snapshot'>
  /** Set if the catalog is in a cluster of members. */
  readonly members:
    | { readonly local: { readonly process: { readonly pid: number | undefined } } | undefined }
    | undefined
  readonly clock: Clock
}

export interface UpdateFindings {
  readonly risks: string[]
  /** The notes about this node. */
  readonly ownNotes: string[]
  readonly notes: string[]
}

/** The first names of a group in sorted order, and the size of the group. */
interface Sample {
  names: readonly string[]
  count: number
}

export interface UpdateFacts {
  /** The replaced files of this node. */
  readonly files: readonly ReplacedFile[]
  /** The machines whose agents need a restart. */
  readonly agents: Readonly<Record<RestartNeed, Readonly<Sample>>>
  readonly nowMs: number
}

/** How many files or machines a sentence names. It only counts the rest. */
const NAMED_MAX = 5
/** No env has this name, so `instances.elsewhere` returns all envs for it. */
const NO_ENV = ''

/** Checks this node, its member of etcd, and the agents of this site. */
export async function findUpdates(parts: UpdateParts): Promise<UpdateFindings> {
  const { replacedArchive } = RELEASE_FILES
  const etcdPid = parts.members?.local?.process.pid
  const files = await readReplacedFiles({ replacedArchive, etcdPid })
  return judgeUpdates({ files, agents: await readAgents(parts), nowMs: parts.clock.wallMs() })
}

/** Turns the facts into sentences. Those about agents are the same at every node. */
export function judgeUpdates({ files, agents, nowMs }: UpdateFacts): UpdateFindings {
  const own = files.length === 0 ? [] : [nodeSentence(files)]
  const isOverdue = isRestartOverdue(files, nowMs)
  return {
    risks: [...(isOverdue ? own : []), ...agentSentences(agents.overdue, 'an update')],
    ownNotes: isOverdue ? [] : own,
    notes: agentSentences(agents.pending, 'a recent update'),
  }
}

function nodeSentence(files: readonly ReplacedFile[]): string {
  const names = files.slice(0, NAMED_MAX).map(({ name }) => name)
  return `The node still runs files that have been replaced or deleted (${listed({ names, count: files.length })}), so an update of them is not in effect. Restart one node at a time, and wait until it passes /readyz?catalog=1 before you restart the next.`
}

function agentSentences(machines: Readonly<Sample>, update: string): string[] {
  if (machines.count === 0) return []
  const [who, whom] =
    machines.count === 1
      ? [`The agent on ${listed(machines)} still runs`, 'the agent']
      : [`The agents on ${listed(machines)} still run`, 'each agent']
  return [
    `${who} files that ${update} has replaced; restart ${whom}, for example with "systemctl restart rollcall-agent".`,
  ]
}

function listed({ names, count }: Readonly<Sample>): string {
  const more = count - names.length
  return names.join(', ') + (more > 0 ? ` and ${more} more` : '')
}

/** Reads what the agents of this site report, in all envs. */
async function readAgents({ instances, clock }: UpdateParts): Promise<UpdateFacts['agents']> {
  const agents: Record<RestartNeed, Sample> = {
    pending: { names: [], count: 0 },
    overdue: { names: [], count: 0 },
  }
  const slices = new Slices(clock)
  for (const { env } of instances.elsewhere({ env: NO_ENV, service: MACHINE_SERVICE })) {
    for (const { id, record } of instances.snapshot({ env, service: MACHINE_SERVICE }).own) {
      const need = record.content.metadata[RESTART_METADATA_KEY]
      if (need === 'pending' || need === 'overdue') {
        const sample = agents[need]
        // The nodes hold the instances in different orders, and must name the same machines.
        sample.names = [...sample.names, id].toSorted().slice(0, NAMED_MAX)
        sample.count += 1
      }
      if (slices.isOver()) await slices.pause()
    }
  }
  return agents
}
