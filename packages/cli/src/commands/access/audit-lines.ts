/**
 * Collects the audit log lines for `rollcall audit`. Each server merges the logs of its cluster.
 * The command still asks all servers, because they may belong to different zones, or run a release
 * that returns only the node's own lines.
 *
 * @module
 */

import type { RollcallClient } from '@rollcall/client'
import {
  hasCode,
  PAGE_MAX,
  RegistryError,
  storedName,
  type AuditFilter,
  type AuditLine,
} from '@rollcall/protocol'
import { connect, registrySettings, type ClientFlags } from '../../client-options.ts'
import type { Context } from '../../context.ts'

export interface LinesQuery extends AuditFilter {
  readonly limit: number
}

interface Answer {
  /** Oldest first. */
  readonly lines: readonly AuditLine[]
  /** Why lines are missing, keyed by node id or by server URL. */
  readonly failures: ReadonlyMap<string, string>
}

/**
 * Returns the newest lines, oldest first. Throws if no server answers, or if any server refuses the
 * request.
 */
export async function readAuditLines(
  wanted: LinesQuery,
  flags: ClientFlags,
  context: Context,
): Promise<{ readonly lines: AuditLine[]; readonly missing: string[] }> {
  const { servers } = registrySettings(flags, context.env)
  const errors: RegistryError[] = []
  const answers = await Promise.all(
    servers.map(async (server): Promise<Answer> => {
      await using connection = await connect({ ...flags, server }, context)
      try {
        return await ask(connection.client, server, wanted)
      } catch (error) {
        if (!(error instanceof RegistryError)) throw error
        const isOwn = error.code === 'unavailable' || error.code === 'precondition_failed'
        if (!isOwn || errors.push(error) === servers.length) throw error
        return { lines: [], failures: new Map([[server, `${server}: ${error.message}`]]) }
      }
    }),
  )
  const lines = unionOf(answers).sort((a, b) => Date.parse(a.time) - Date.parse(b.time))
  const failures = new Map(answers.flatMap((answer) => [...answer.failures]))
  for (const answer of answers) {
    for (const { node } of answer.lines) if (!answer.failures.has(node)) failures.delete(node)
  }
  return { lines: lines.slice(-wanted.limit), missing: [...failures.values()] }
}

async function ask(client: RollcallClient, server: string, wanted: LinesQuery): Promise<Answer> {
  try {
    return await askCluster(client, wanted)
  } catch (error) {
    if (!hasCode(error, 'route_not_found')) throw error
    return askEarlierRelease(client, server, wanted)
  }
}

async function askCluster(client: RollcallClient, wanted: LinesQuery): Promise<Answer> {
  const lines: AuditLine[] = []
  const failures = new Map<string, string>()
  let cursor: string | undefined
  do {
    const limit = Math.min(wanted.limit - lines.length, PAGE_MAX)
    const page = await client.clusterAudit({ ...wanted, limit, cursor })
    lines.push(...page.lines)
    for (const { id, failure } of page.nodes) if (failure !== undefined) failures.set(id, failure)
    cursor = page.next ?? undefined
  } while (cursor !== undefined && lines.length < wanted.limit)
  return { lines: lines.reverse(), failures }
}

async function askEarlierRelease(
  client: RollcallClient,
  server: string,
  { principal, name, limit, person, since, until, refused }: LinesQuery,
): Promise<Answer> {
  if ((person ?? since ?? until ?? refused) !== undefined) {
    const message =
      'The node runs an earlier release, which lacks --person, --since, --until and --refused; omit them, or upgrade it.'
    throw new RegistryError('precondition_failed', message)
  }
  // Service names are stored escaped and keys are not, so search for both spellings.
  const names = [...new Set([name, name && storedName(name)])]
  const lines = await Promise.all(names.map((one) => client.audit({ principal, name: one, limit })))
  const reason = `${server} runs an earlier release, which returns only its own lines; name all nodes in --server.`
  return { lines: lines.flat(), failures: new Map([[server, reason]]) }
}

/**
 * Merges the answers without duplicates, since the nodes of a cluster return the same lines.
 * Identical lines within one answer stand for separate requests, and are all kept.
 */
function unionOf(answers: readonly Answer[]): AuditLine[] {
  const union = new Map<string, AuditLine>()
  for (const { lines } of answers) {
    const counts = new Map<string, number>()
    for (const line of lines) {
      const text = JSON.stringify(line)
      const count = (counts.get(text) ?? 0) + 1
      counts.set(text, count)
      union.set(`${count} ${text}`, line)
    }
  }
  return [...union.values()]
}
