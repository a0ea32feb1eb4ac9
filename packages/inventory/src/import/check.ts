/**
 * Asks the registry which steps it would reject, so that only the registry implements the rules.
 *
 * @module
 */

import { ERROR_CODES, RegistryError, hasCode, type ErrorCode } from '@rollcall/protocol/errors'
import { deletesFirst, unitsOf } from './batches.ts'
import type { ImportClient, ImportOptions, ImportProblem, ImportStep } from './plan.ts'

export interface ImportCheckContext extends ImportOptions {
  readonly client: ImportClient
  readonly type: string
  readonly primaryKey: string | undefined
  /** Whether the node has the route for checks. Nodes of version 0.2 do not. */
  readonly hasRoute: boolean
}

/**
 * No resource can have this id, so a batch that deletes it always fails without writing anything.
 */
const NO_ID = '(check only)'
/**
 * The maximum number of problems to find without the check route, where each problem costs a dozen
 * requests.
 */
export const PROBED_PROBLEMS_MAX = 20
const OF_CONTENT: ReadonlySet<ErrorCode> = new Set([
  'invalid_argument',
  'limit_exceeded',
  'already_exists',
  'schema_violation',
  'namespace_not_found',
  'resource_not_found',
  'invalid_parent',
  'forbidden',
  'unauthenticated',
])

export async function hasCheckRoute(
  client: ImportClient,
  type: string,
  { signal }: ImportOptions,
): Promise<boolean> {
  try {
    await client.resources.check(type, [], signal && { signal })
    return true
  } catch (error) {
    if (hasCode(error, 'route_not_found') || hasCode(error, 'method_not_allowed')) return false
    throw error
  }
}

export async function checkBatches(
  batches: readonly (readonly ImportStep[])[],
  checking: ImportCheckContext,
): Promise<ImportProblem[]> {
  const total = batches.reduce((sum, { length }) => sum + length, 0)
  const problems: ImportProblem[] = []
  let done = 0
  for (const batch of batches) {
    await checkSteps(batch, checking, problems)
    done += batch.length
    checking.onProgress?.({ phase: 'checking', done, total })
  }
  return problems
}

/**
 * Checks the steps. If the whole request fails, bisects the steps to find the rows that cause it.
 */
async function checkSteps(
  steps: readonly ImportStep[],
  checking: ImportCheckContext,
  problems: ImportProblem[],
): Promise<void> {
  if (!checking.hasRoute && problems.length >= PROBED_PROBLEMS_MAX) return
  try {
    if (checking.hasRoute) problems.push(...(await ask(steps, checking)))
    else await probe(steps, checking)
  } catch (error) {
    if (!(error instanceof RegistryError) || !OF_CONTENT.has(error.code)) throw error
    const units = unitsOf(steps, checking.primaryKey)
    const before = problems.length
    const middle = units.length >> 1
    for (const half of middle === 0 ? [] : [units.slice(0, middle), units.slice(middle)]) {
      await checkSteps(deletesFirst(half.flat()), checking, problems)
    }
    if (problems.length > before) return
    // No single row causes the failure. For example, the node may have a low limit for request
    // bodies.
    if (middle > 0) throw error
    problems.push({ rows: rowsOf(steps), code: error.code, message: error.message })
  }
}

async function ask(
  steps: readonly ImportStep[],
  { client, type, signal }: ImportCheckContext,
): Promise<ImportProblem[]> {
  const operations = steps.map(({ operation }) => operation)
  const found = await client.resources.check(type, operations, signal && { signal })
  return found.map(({ index, code, detail }) => ({
    rows: rowsOf(steps.slice(index, index + 1)),
    code: ERROR_CODES.find((known) => known === code) ?? 'invalid_argument',
    message: detail,
  }))
}

/**
 * Checks a batch without the check route, by appending an operation that always fails. Throws if an
 * earlier operation fails.
 */
async function probe(
  steps: readonly ImportStep[],
  { client, type, signal }: ImportCheckContext,
): Promise<void> {
  const last = { delete: { ns: steps[0]?.ns ?? '', id: NO_ID } }
  const operations = [...steps.map(({ operation }) => operation), last]
  try {
    await client.resources.batch(type, operations, signal && { signal })
  } catch (error) {
    if (!hasCode(error, 'resource_not_found') || error.details['id'] !== NO_ID) throw error
  }
}

function rowsOf(steps: readonly ImportStep[]): number[] {
  return steps.flatMap(({ row }) => row ?? [])
}
