/**
 * Plans an import: reads the registry, compares it with the rows, and asks the registry to check
 * the changes.
 *
 * @module
 */

import { invalidArgument, LIMITS, type Resource } from '@rollcall/protocol'
import { folded } from '../formats/columns.ts'
import { ANSIBLE_ADVICE } from '../formats/read-ansible.ts'
import { batchesOf } from './batches.ts'
import { PROBED_PROBLEMS_MAX, checkBatches, hasCheckRoute } from './check.ts'
import { compare, namespaceOf } from './compare.ts'
import { doubtsAbout } from './doubts.ts'
import { incompleteNotes, removedValueNotes } from './notes.ts'
import { planNamespaces } from './plan-namespaces.ts'
import type { ImportClient, ImportPlan, ImportRequest } from './plan.ts'
import { joinProblems } from './problems.ts'
import { MACHINE, MAINTAINED, propertyOf } from './properties.ts'
import { replaceLimitNotes } from './replace-limit.ts'
import { secretColumnNotes, secretColumns } from './secrets.ts'
import { spellingNotes } from './spellings.ts'

/** Keeps a request below the body size limit, even with the longest hostnames. */
const HOSTNAMES_AT_ONCE = 1_000
/**
 * Longer hostnames are not sent for placement. The registry rejects them anyway, and the check
 * reports their rows.
 */
const HOSTNAME_MAX_BYTES = LIMITS.primaryKeyMaxBytes

/**
 * Returns what an import would change, and all its problems. Changes no resource. Throws
 * `invalid_argument` if the options conflict with each other or with the file.
 */
export async function planImport(client: ImportClient, given: ImportRequest): Promise<ImportPlan> {
  checkImportOptions(given)
  // The id is not a property, and identifies a resource by default, so `key: 'id'` means no key.
  const isById = given.key === 'id' && !given.rows.columns.includes('id')
  const request = { ...given, ns: given.ns?.normalize(), key: isById ? undefined : given.key }
  const { type, rows, ns, key, place, signal, onProgress } = request
  const read = signal ? { signal } : {}
  const described = await client.types.get(type, read)
  const primaryKey = described?.primaryKey ?? undefined
  checkColumns(request, primaryKey)
  const hasRoute = await hasCheckRoute(client, type, request)
  if (place === true && !hasRoute) {
    throw invalidArgument('--place needs a node of version 0.3 or later; upgrade it, or use --ns.')
  }
  const mayCreate = request.createNamespaces === true
  if (mayCreate && !hasRoute) {
    throw invalidArgument('--create-namespaces needs a node of version 0.3 or later; upgrade it.')
  }
  const top = ns === undefined ? undefined : await client.namespaces.get(ns, { ...read, depth: 0 })
  const isNew = mayCreate && ns !== undefined && !top
  // For a namespace that does not exist, the read throws.
  const existing = isNew
    ? []
    : await readExisting(client, request, place === true && top ? '' : (ns ?? ''))
  const isLeaf = isNew
    ? !rows.rows.some((row) => namespaceOf(row)?.startsWith(`${ns}/`))
    : top?.kind === 'leaf'
  const rules = { type, columns: rows.columns, primaryKey, key, update: request.update === true }
  const { difference, ids, problems } = compare(request, {
    rules: { ...rules, fields: described?.fields ?? [], comparesRevisions: hasRoute },
    existing,
    isLeaf: isLeaf || request.replace === true,
    placements: place === true ? await readPlacements(client, request, primaryKey) : new Map(),
  })
  const { adds, updates, moves, removals, incomplete, steps } = difference
  const batches = batchesOf(steps, primaryKey)
  const checking = { client, type, primaryKey, hasRoute, signal, onProgress }
  const refused = await checkBatches(batches, checking)
  const tree = await planNamespaces({ steps, refused, existing, mayCreate }, checking)
  const reported = new Set(problems.flatMap((problem) => problem.rows))
  const others = tree.problems.filter(
    ({ code, rows: [row = 0] }) => code !== 'already_exists' || !reported.has(row),
  )
  const all = joinProblems([...problems, ...others])
  const busy = new Set([
    ...steps.flatMap(({ row }) => row ?? []),
    ...all.flatMap((one) => one.rows),
  ])
  const mayChange = rules.update || request.replace === true
  const replacement = { rows: rows.rows, existing, primaryKey }
  const notes = [
    ...rows.notes,
    ...secretColumnNotes(secretColumns(rows.rows, primaryKey)),
    ...(request.replace === true ? replaceLimitNotes(replacement) : []),
    ...doubtsAbout(type, rows.rows),
    ...(type === MACHINE ? spellingNotes(existing, rows, mayChange) : []),
    ...incompleteNotes(incomplete),
    ...removedValueNotes(updates),
    ...tree.notes,
  ]
  if (!hasRoute && refused.length >= PROBED_PROBLEMS_MAX) {
    notes.push(`With a node of version 0.2, the check ends after ${PROBED_PROBLEMS_MAX} problems.`)
  }
  if (!hasRoute && request.replace !== true && steps.length > adds.length) {
    notes.push('A node of version 0.2 does not detect changes that others make during the import.')
  }
  const work = { primaryKey, batches, ids, replaces: request.replace === true ? ns : undefined }
  const unchanged = rows.rows.length - busy.size
  const changes = { namespaces: tree.namespaces, adds, updates, moves, removals }
  return { type, ...changes, unchanged, incomplete, problems: all, notes, work }
}

/** Throws `invalid_argument` if the options conflict with each other. Needs no file. */
export function checkImportOptions(options: Omit<ImportRequest, 'rows'>): void {
  const { type, ns, key, update, place, prune, pruneMax, replace } = options
  if (replace === true && ns === undefined) {
    throw invalidArgument('--replace needs --ns, the namespace whose resources it replaces.')
  }
  if (replace === true && ([update, place, prune].includes(true) || key !== undefined)) {
    throw invalidArgument('--replace cannot be combined with --update, --key, --place or --prune.')
  }
  if (place === true && type !== MACHINE) {
    throw invalidArgument('--place is only for the type machine; use --ns.')
  }
  if (place === true && ns !== undefined && prune !== true) {
    throw invalidArgument('--place chooses the namespaces; omit --ns, which only limits --prune.')
  }
  if (place === true && options.createNamespaces === true) {
    throw invalidArgument(
      '--place chooses among the existing namespaces; omit --create-namespaces.',
    )
  }
  if (pruneMax !== undefined && prune !== true) throw invalidArgument('--prune-max needs --prune.')
}

/**
 * Returns the property names of a type, for the option `known` of `readRows`. They come from the
 * type's description and from its first resources. A column `Status` must not become a machine's
 * status, so a property that the registry maintains is known only beside another spelling of it.
 */
export async function knownProperties(client: ImportClient, type: string): Promise<string[]> {
  const described = await client.types.get(type)
  const { resources } = await client.resources.list({ type })
  const declared = described?.schema?.['properties']
  const names = new Set([
    ...(described?.primaryKey ? [described.primaryKey] : []),
    ...(type === MACHINE ? ['ip'] : []),
    ...Object.keys(typeof declared === 'object' ? (declared ?? {}) : {}),
    ...resources.flatMap(({ properties }) => Object.keys(properties)),
    ...(described?.fields ?? []).map(({ name }) => name),
  ])
  if (type !== MACHINE) return [...names]
  const own = [...names].filter((name) => !MAINTAINED.includes(name))
  return [...own, ...MAINTAINED.filter((name) => own.some((one) => folded(one) === folded(name)))]
}

function checkColumns(request: ImportRequest, primaryKey: string | undefined): void {
  const { type, ns, key, update, place, prune } = request
  const { rows, columns } = request.rows
  if (prune === true && ns === undefined && place !== true) {
    if (rows.length === 0 || rows.some((row) => row.ns === undefined)) {
      throw invalidArgument(
        '--prune needs a scope: use --ns (/ for all), or give each row an "ns".',
      )
    }
  }
  if (rows.length === 0) return
  const hasIds = rows.some(({ id }) => id !== undefined)
  const needed = key ?? (place !== true && hasIds ? undefined : primaryKey)
  for (const name of new Set([needed, place === true ? primaryKey : undefined])) {
    if (name === undefined || columns.includes(name) || columns.length === 0) continue
    const listed = columns.slice(0, 20).map((column) => `"${column}"`)
    // The first host of an inventory without groups is read as a header.
    const advice = type === MACHINE && columns.length === 1 ? ` ${ANSIBLE_ADVICE}` : ''
    throw invalidArgument(
      `The file has no column "${name}", only ${listed.join(', ')}. Name the column that has it: --map COLUMN=${name}.${advice}`,
    )
  }
  if (update === true && needed === undefined && !hasIds) {
    throw invalidArgument(
      `The type ${type} has no primary key and the file has no ids, so --update needs --key PROPERTY.`,
    )
  }
}

/**
 * Reads the existing resources linearizably, so that a retry on another node sees a write whose
 * response was lost.
 */
async function readExisting(
  client: ImportClient,
  { type, signal, onProgress }: ImportRequest,
  ns: string,
): Promise<Resource[]> {
  const existing: Resource[] = []
  const query = { type, ns, consistency: 'linearizable', ...(signal && { signal }) } as const
  for await (const resource of client.resources.every(query)) {
    if (existing.push(resource) % LIMITS.pageMax !== 0) continue
    onProgress?.({ phase: 'reading', done: existing.length, total: undefined })
  }
  return existing
}

async function readPlacements(
  client: ImportClient,
  { rows, signal, onProgress }: ImportRequest,
  primaryKey: string | undefined,
): Promise<Map<string, readonly string[]>> {
  const encoder = new TextEncoder()
  const hostnames = rows.rows
    .flatMap(({ properties }) => propertyOf(properties, primaryKey) ?? [])
    .filter(
      (name) =>
        name.length * 3 <= HOSTNAME_MAX_BYTES || encoder.encode(name).length <= HOSTNAME_MAX_BYTES,
    )
  const placements = new Map<string, readonly string[]>()
  for (let at = 0; at < hostnames.length; at += HOSTNAMES_AT_ONCE) {
    const some = hostnames.slice(at, at + HOSTNAMES_AT_ONCE)
    const leaves = await client.resources.placements(some, signal && { signal })
    for (const [index, hostname] of some.entries()) placements.set(hostname, leaves[index] ?? [])
    onProgress?.({ phase: 'placing', done: at + some.length, total: hostnames.length })
  }
  return placements
}
