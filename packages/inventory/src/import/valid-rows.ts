/**
 * Imports the valid rows of a file that has problems, and returns the others with their reasons.
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol'
import { getOrAdd } from '@rollcall/runtime'
import { cellOf, joinCells } from '../formats/cells.ts'
import { headerOf, REASON_COLUMN } from '../formats/columns.ts'
import type { Rows } from '../row.ts'
import { planImport } from './plan-import.ts'
import type { ImportClient, ImportPlan, ImportProblem, ImportRequest } from './plan.ts'
import { joinProblems } from './problems.ts'

export interface PartialPlan extends ImportPlan {
  /** The problems of the rows that the plan leaves out. */
  readonly rejected: readonly ImportProblem[]
}

type Removals = Pick<ImportRequest, 'prune' | 'replace'>

/** Leaving out a row can give another row a problem, such as a hostname that is no longer freed. */
const ROUNDS_MAX = 8

/** Throws `invalid_argument` if the options would remove the resources of the rejected rows. */
export function checkPartialOptions(options: Removals): void {
  if (!removes(options)) return
  throw invalidArgument(
    '--rejects cannot be combined with --prune or --replace, which would remove the resources of the rejected rows.',
  )
}

/** Returns true if leaving out the rows with problems would leave something to import. */
export function hasValidRows(
  request: Removals & Pick<ImportRequest, 'rows'>,
  problems: readonly ImportProblem[],
): boolean {
  if (removes(request) || problems.some(({ rows }) => rows.length === 0)) return false
  return problems.length > 0 && rejectedCount(problems) < request.rows.rows.length
}

export function rejectedCount(problems: readonly ImportProblem[]): number {
  return new Set(problems.flatMap(({ rows }) => rows)).size
}

/**
 * Plans the import of the rows without problems. If a hostname is repeated, all its rows are
 * rejected. If no row is valid, the plan keeps its problems, and cannot be applied.
 */
export async function planValidRows(
  client: ImportClient,
  request: ImportRequest,
): Promise<PartialPlan> {
  checkPartialOptions(request)
  let { rows } = request
  let rejected: readonly ImportProblem[] = []
  for (let round = 1; ; round++) {
    const plan = await planImport(client, { ...request, rows })
    if (plan.problems.length === 0) return { ...plan, rejected }
    rejected = joinProblems([...rejected, ...plan.problems])
    if (round === ROUNDS_MAX || !hasValidRows({ rows }, plan.problems))
      return { ...plan, problems: rejected, rejected: [] }
    const numbers = new Set(plan.problems.flatMap((problem) => problem.rows))
    rows = { ...rows, rows: rows.rows.filter(({ number }) => !numbers.has(number)) }
  }
}

/** Returns the rows that have problems as CSV, which can be corrected and imported. */
export function writeRejected({ rows, columns }: Rows, problems: readonly ImportProblem[]): string {
  const reasons = new Map<number, string[]>()
  for (const { rows: numbers, message } of problems)
    for (const number of numbers) getOrAdd(reasons, number, (): string[] => []).push(message)
  const lines = rows.flatMap(({ number, id, ns, properties }) => {
    const messages = reasons.get(number)
    if (!messages) return []
    const own = columns.map((name) =>
      Object.hasOwn(properties, name) ? properties[name] : undefined,
    )
    const values = [id, ns, ...own, `Row ${number}: ${messages.join(' ')}`]
    return [values.map((value) => (value === undefined ? '' : cellOf(value)))]
  })
  const header = ['id', 'ns', ...columns.map((name) => cellOf(headerOf(name))), REASON_COLUMN]
  return joinCells([header, ...lines], ',')
}

function removes({ prune, replace }: Removals): boolean {
  return prune === true || replace === true
}
