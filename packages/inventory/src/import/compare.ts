/**
 * Compares the rows of a file with the resources of the registry. A pure function.
 *
 * @module
 */

import { isAtOrBelow, type Resource } from '@rollcall/protocol'
import type { Row } from '../row.ts'
import { Difference, type DifferenceRules } from './difference.ts'
import { matchRows, type PlacedRow, type Match } from './match.ts'
import type { ImportProblem, ImportRequest } from './plan.ts'
import { MACHINE, POOL, changesOf, propertyOf } from './properties.ts'
import { replaceLimitProblems } from './replace-limit.ts'

/** What the registry contains. */
export interface Stock {
  readonly rules: DifferenceRules
  readonly existing: readonly Resource[]
  /** True if the request's `ns` is a leaf. */
  readonly isLeaf: boolean
  /** The leaves in which each hostname belongs. Filled only if the request has `place`. */
  readonly placements: ReadonlyMap<string, readonly string[]>
}

export interface Comparison {
  readonly difference: Difference
  readonly ids: ReadonlyMap<number, string | undefined>
  readonly problems: readonly ImportProblem[]
}

/**
 * Without `pruneMax`, a prune may remove `count` resources or `share` of its scope, whichever is
 * more.
 */
const PRUNE_MAX = { count: 10, share: 0.1 }

export function compare(request: ImportRequest, stock: Stock): Comparison {
  const { rules, existing } = stock
  const difference = new Difference(rules)
  const entries = entriesOf(request, stock, difference)
  const known = request.replace === true ? [] : existing
  const { matches, problems: repeats } = matchRows(entries, known, rules)
  for (const match of matches) {
    const targets = targetsOf(match, request, stock)
    if ('length' in targets) difference.put(withKeptHostname(match), targets)
    else difference.refuse(match.row, targets.code, targets.message)
  }
  const problems = [...repeats, ...difference.problems]
  if (request.replace === true) {
    for (const resource of existing) difference.remove(resource)
    problems.push(...replaceProblems(request, stock))
  } else if (request.prune === true) {
    const scope = existing.filter(pruneScope(request, entries))
    const kept = new Set(matches.flatMap(({ found }) => found))
    for (const resource of scope) if (!kept.has(resource)) difference.remove(resource)
    problems.push(...pruneProblems(request, difference.removals.length, scope.length))
  }
  const ids = new Map(matches.map(({ row, found }) => [row.number, found[0]?.id]))
  return { difference, ids, problems }
}

/** Returns the path that a row names, as the registry spells it. */
export function namespaceOf({ ns }: Row): string | undefined {
  return ns?.normalize().replace(/^\/|\/$/g, '')
}

function withKeptHostname(match: Match): Match {
  const { row, keptHostname: hostname } = match
  if (hostname === undefined) return match
  return { ...match, row: { ...row, properties: { ...row.properties, hostname } } }
}

function entriesOf(request: ImportRequest, stock: Stock, difference: Difference): PlacedRow[] {
  const { ns, key, place } = request
  const isTwin = twinFinder(stock.rules)
  return request.rows.rows.flatMap((row) => {
    if (key !== undefined && propertyOf(row.properties, key) === undefined) {
      difference.refuse(
        row,
        'invalid_argument',
        `"${key}" is the key of this import and must not be empty.`,
      )
      return []
    }
    if (place === true || stock.isLeaf) {
      return isTwin(row) ? [] : [{ row, targetNs: place === true ? undefined : ns }]
    }
    const targetNs = namespaceOf(row)
    if (targetNs === undefined || isAtOrBelow(targetNs, ns ?? '')) return [{ row, targetNs }]
    difference.refuse(
      row,
      'invalid_argument',
      `The namespace "${targetNs}" is not below "${ns ?? ''}".`,
    )
    return []
  })
}

/**
 * Returns a test for duplicate machine rows. An export has one row for each namespace of a machine.
 * If the import ignores the rows' namespaces, those rows count as one.
 */
function twinFinder(rules: DifferenceRules): (row: Row) => boolean {
  const firsts = new Map<string, Row>()
  return (row) => {
    const hostname = propertyOf(row.properties, rules.primaryKey)
    if (rules.type !== MACHINE || row.ns === undefined || hostname === undefined) return false
    const first = firsts.get(hostname)
    if (!first) firsts.set(hostname, row)
    return !!first && first.ns !== row.ns && !changesOf(first.properties, row, rules)
  }
}

/** Returns the namespaces in which the resource of a row belongs, or why it has none. */
function targetsOf(
  { row, targetNs, found }: Match,
  { ns, place, update }: ImportRequest,
  { rules, placements }: Stock,
): readonly string[] | Omit<ImportProblem, 'rows'> {
  if (targetNs !== undefined) return [targetNs]
  const present = found.map((resource) => resource.ns)
  if (place !== true) {
    if (present.length > 0) return present
    // `ns` is an inner namespace here. Pass it on, so that the registry reports the problem.
    if (ns !== undefined) return [ns]
    const ways = rules.type === MACHINE ? '--ns or --place' : '--ns'
    return {
      code: 'invalid_argument',
      message: `A new resource needs "ns"; add it, or use ${ways}.`,
    }
  }
  const leaves = placements.get(propertyOf(row.properties, rules.primaryKey) ?? '') ?? [POOL]
  // Do not move a machine that matches no pattern, because it may have been placed by hand.
  if (present.length > 0 && (update !== true || leaves.join() === POOL)) return present
  if (leaves.length > 0) return leaves
  return {
    code: 'forbidden',
    message: 'The hostname belongs in a namespace that you may not read.',
  }
}

function pruneScope(
  { ns, place }: ImportRequest,
  entries: readonly PlacedRow[],
): (resource: Resource) => boolean {
  if (ns !== undefined || place === true) return (resource) => isAtOrBelow(resource.ns, ns ?? '')
  const named = new Set(entries.map(({ targetNs }) => targetNs))
  return (resource) => named.has(resource.ns)
}

function pruneProblems(
  { rows, pruneMax }: ImportRequest,
  count: number,
  scope: number,
): ImportProblem[] {
  const isEmpty = rows.rows.length === 0
  const usual = isEmpty ? 0 : Math.max(PRUNE_MAX.count, Math.floor(scope * PRUNE_MAX.share))
  const limit = pruneMax ?? usual
  if (count <= limit) return []
  const cause = isEmpty ? 'the file has no rows' : `the limit is ${limit}`
  const message = `--prune would remove ${count} of ${scope} resources, but ${cause}. If the file is complete, add --prune-max ${count}.`
  return [{ rows: [], code: 'precondition_failed', message }]
}

function replaceProblems(
  { rows: { rows, format } }: ImportRequest,
  { existing, rules }: Stock,
): ImportProblem[] {
  // Only in JSON is an empty list evidently complete, rather than a truncated file.
  if (rows.length > 0 || format === 'json')
    return replaceLimitProblems({ rows, existing, primaryKey: rules.primaryKey })
  const message = 'The file has no rows. To remove all resources with --replace, import [].'
  return [{ rows: [], code: 'precondition_failed', message }]
}
