/**
 * Writes the changes of a plan.
 *
 * @module
 */

import { newChangeId } from '@rollcall/protocol'
import { RegistryError, unlessCode } from '@rollcall/protocol/errors'
import { checkBatches } from './check.ts'
import type { ImportClient, ImportOptions, ImportPlan, ImportStep } from './plan.ts'
import { joinProblems, refusalOf } from './problems.ts'

export interface ImportResult {
  /** The id of the resource of each row, in the order of the file. */
  readonly ids: readonly string[]
  /** The revision of the last write. Undefined if nothing was written. */
  readonly revision: number | undefined
  /** The id of the import in the history, if something was written. */
  readonly change: string
}

/**
 * Writes the plan batch by batch. Throws before the first batch if the plan has problems. If a
 * batch fails, the earlier batches stay written: make a new plan, which skips them. Throws
 * `revision_conflict` instead of overwriting a resource that has changed since the plan was made.
 */
export async function applyImport(
  client: ImportClient,
  plan: ImportPlan,
  { onProgress, signal }: ImportOptions = {},
): Promise<ImportResult> {
  const refusal = refusalOf(plan.problems)
  if (refusal) throw refusal
  if (plan.namespaces.length > 0) await createNamespaces(client, plan, { onProgress, signal })
  const { type, work } = plan
  const options = { change: newChangeId(), ...(signal && { signal }) }
  if (work.replaces !== undefined) {
    const resources = plan.adds.map(({ id, properties }) => ({
      properties,
      ...(id !== undefined && { id }),
    }))
    const answer = await client.resources.replace({ type, ns: work.replaces }, resources, options)
    return { ...answer, change: options.change }
  }
  const total = work.batches.reduce((sum, { length }) => sum + length, 0)
  const ids = new Map(work.ids)
  let revision: number | undefined
  let done = 0
  for (const batch of work.batches) {
    const operations = batch.map(({ operation }) => operation)
    const answer = await client.resources
      .batch(type, operations, options)
      .catch((error: unknown) => {
        throw withRow(error, batch)
      })
    for (const [at, { row }] of batch.entries()) {
      if (row !== undefined) ids.set(row, ids.get(row) ?? answer.results[at]?.id)
    }
    revision = answer.revision
    done += batch.length
    onProgress?.({ phase: 'writing', done, total })
  }
  return { ids: [...ids.values()].flatMap((id) => id ?? []), revision, change: options.change }
}

/** Creates the namespaces, and then checks the rows again, now in their real namespaces. */
async function createNamespaces(
  client: ImportClient,
  { type, namespaces, work }: ImportPlan,
  { onProgress, signal }: ImportOptions,
): Promise<void> {
  for (const [at, { path, kind }] of namespaces.entries()) {
    const names = path.split('/')
    const name = names.pop() ?? ''
    await unlessCode('already_exists', () =>
      client.namespaces.create(names.join('/'), { name, kind }, signal && { signal }),
    )
    onProgress?.({ phase: 'creating', done: at + 1, total: namespaces.length })
  }
  // A replacement is one transaction, and also removes the copies of templates.
  if (work.replaces !== undefined) return
  const checking = { client, type, primaryKey: work.primaryKey, hasRoute: true, onProgress, signal }
  const problems = joinProblems(await checkBatches(work.batches, checking))
  const refusal = refusalOf(problems, 'only its namespaces were created')
  if (refusal) throw refusal
}

function withRow(error: unknown, batch: readonly ImportStep[]): unknown {
  if (!(error instanceof RegistryError) || error.code !== 'revision_conflict') return error
  const { key: id } = error.details
  const step = batch.find(({ operation: one }) =>
    'update' in one ? one.update.id === id : 'delete' in one && one.delete.id === id,
  )
  if (!step || typeof id !== 'string') return error
  const which = step.row === undefined ? `"${id}" in ${step.ns}` : `of row ${step.row}`
  const message = `The resource ${which} was changed during the import, and was not overwritten.`
  return new RegistryError(error.code, message, { details: error.details, cause: error })
}
