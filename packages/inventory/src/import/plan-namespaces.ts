/**
 * Handles the rows of an import whose namespaces do not exist.
 *
 * @module
 */

import {
  doubtText,
  namespaceDoubt,
  rightsOf,
  type NamespaceTree,
  type Resource,
} from '@rollcall/protocol'
import { batchesOf } from './batches.ts'
import { checkBatches, type ImportCheckContext } from './check.ts'
import { groupBy } from './match.ts'
import { namespacesFor, pathsAbove } from './missing-namespaces.ts'
import type { ImportPlan, ImportProblem, ImportStep, PlannedNamespace } from './plan.ts'
import { POOL } from './properties.ts'

interface CheckedImport {
  readonly steps: readonly ImportStep[]
  /** The problems that the registry has found in the steps. */
  readonly refused: readonly ImportProblem[]
  readonly existing: readonly Resource[]
  readonly mayCreate: boolean
}

type NamespacePlan = Pick<ImportPlan, 'namespaces' | 'problems' | 'notes'>

const CHECKED_LATER =
  'The rows of new namespaces are checked after the namespaces are created, and before any resource is written.'

/** Returns the namespaces to create, and the problems that remain once they exist. */
export async function planNamespaces(
  { steps, refused, existing, mayCreate }: CheckedImport,
  checking: ImportCheckContext,
): Promise<NamespacePlan> {
  const adds = steps.filter(({ operation }) => 'add' in operation)
  const addsByRow = new Map(adds.map((step) => [step.row, step]))
  const blockedAddOf = ({ code, rows }: ImportProblem): ImportStep | undefined =>
    code === 'namespace_not_found' ? addsByRow.get(rows[0]) : undefined
  const blocked = refused.flatMap((problem) => blockedAddOf(problem) ?? [])
  if (!mayCreate || blocked.length === 0) {
    const problems = refused.map((problem) => withAdvice(problem, blockedAddOf(problem)?.ns))
    return { namespaces: [], problems, notes: [] }
  }
  const rights = rightsOf((await checking.client.whoami()).rules)
  const mayWrite = (name: string): boolean =>
    rights.allows({ area: 'namespaces', may: 'write', name })
  const byLeaf = groupBy(blocked, ({ ns }) => ns)
  const ancestors = await readAncestors([...byLeaf.keys()], checking)
  const facts = { ancestors, targets: new Set(adds.map(({ ns }) => ns)), mayWrite }
  const planned = new Map<string, PlannedNamespace>()
  const problems = refused.filter((problem) => !blockedAddOf(problem))
  for (const [leaf, own] of byLeaf) {
    const needed = namespacesFor(leaf, facts)
    if (Array.isArray(needed)) for (const one of needed) planned.set(one.path, one)
    else problems.push({ ...needed, rows: own.flatMap(({ row }) => row ?? []) })
  }
  const parents = new Set(Array.from(planned.keys(), (path) => pathsAbove(path).at(-1)))
  const notes = [...ancestors.values()]
    .filter(({ path }) => parents.has(path))
    .flatMap((parent) => parentNote(parent, checking.type) ?? [])
  const namespaces = [...planned.values()]
  const standIn = [POOL, ...existing.map(({ ns }) => ns)].find(mayWrite)
  if (standIn === undefined) return { namespaces, problems, notes: [...notes, CHECKED_LATER] }
  return {
    namespaces,
    problems: [...problems, ...(await checkIn(standIn, blocked, checking))],
    notes,
  }
}

function withAdvice(problem: ImportProblem, missing: string | undefined): ImportProblem {
  if (missing === undefined) return problem
  const doubt = namespaceDoubt(missing)
  const message = doubt
    ? doubtText('The namespace', missing, doubt)
    : `${problem.message} To create it, use --create-namespaces.`
  return { ...problem, message }
}

async function readAncestors(
  leaves: readonly string[],
  { client, signal }: ImportCheckContext,
): Promise<Map<string, NamespaceTree>> {
  const ancestors = new Map<string, NamespaceTree>()
  const options = { depth: 0, consistency: 'linearizable', ...(signal && { signal }) } as const
  for (const path of new Set(leaves.filter((leaf) => !namespaceDoubt(leaf)).flatMap(pathsAbove))) {
    const found = await client.namespaces.get(path, options)
    if (found) ancestors.set(path, found)
  }
  return ancestors
}

function parentNote({ path, kind, resources }: NamespaceTree, type: string): string | undefined {
  if (kind === 'leaf') return `The leaf "${path}" becomes a branch, so it must be empty.`
  if (!Object.hasOwn(resources, type)) return undefined
  return `New namespaces below "${path || '/'}" get copies of its ${type} templates. If a row has the name of such a copy, the import stops; then repeat it with --update.`
}

/**
 * Checks the content of new resources as if they were added to the existing leaf `ns`, since the
 * registry checks nothing in a missing namespace. Problems that depend on the leaf are ignored.
 */
async function checkIn(
  ns: string,
  adds: readonly ImportStep[],
  checking: ImportCheckContext,
): Promise<ImportProblem[]> {
  const steps = adds.flatMap(({ operation, ...step }) =>
    'add' in operation ? { ...step, ns, operation: { add: { ...operation.add, ns } } } : [],
  )
  const problems = await checkBatches(batchesOf(steps, checking.primaryKey), checking)
  return problems.filter(({ code }) =>
    ['invalid_argument', 'limit_exceeded', 'schema_violation', 'forbidden'].includes(code),
  )
}
