/**
 * Runs the cases that state what each row of the table needs, shows, costs and logs.
 *
 * @module
 */

import { AREAS, RegistryError, type Area, type ErrorCode } from '@rollcall/protocol'
import { until } from '@rollcall/runtime/testing'
import { expect } from 'vitest'
import type { PlanesSetUp } from '../../testing/planes-harness.ts'
import type { Operations } from '../operations.ts'
import type { AuditedEffect } from '../rows.ts'
import { TABLE } from '../table.ts'
import {
  ADDRESS,
  bytesOf,
  needOf,
  observe,
  setUpNode,
  type Charged,
  type Right,
  type TestNode,
} from './set-up.ts'

/** One call. A field that is absent means "none": no right, no audit line, no cost, no signature. */
interface Case<Args> {
  readonly args: Args
  /** A caller who has all rights but one of these is refused, and changes nothing. */
  readonly needs?: Right | readonly Right[]
  /** The areas whose rights would do in place of `needs`. */
  readonly instead?: readonly Area[]
  /** The rights of the caller. Default: exactly `needs`. */
  readonly as?: Right | readonly Right[]
  /** The right that the refusal of this caller names. */
  readonly lacks?: Right
  /** The error with which the call fails for this caller. */
  readonly fails?: ErrorCode
  /** A part of the result. An iterable counts as a list. */
  readonly returns?: unknown
  /** The subjects of its audit lines. With `lacks`, the default is any one line. */
  readonly audit?: readonly AuditedEffect[]
  /** After a `removal`, the other calls of the request are free too. */
  readonly cost?: Charged | 'removal'
  /** Whether the plane gets the principal and the address of the caller. */
  readonly isSigned?: boolean
}

type Method = (...args: never[]) => unknown
type Entries<T, Rows, Before extends string = ''> = {
  [K in keyof Rows & keyof T & string]: Rows[K] extends string
    ? never
    : T[K] extends Method
      ? [`${Before}${K}`, Parameters<T[K]>]
      : Entries<NonNullable<T[K]>, Rows[K], `${Before}${K}.`>
}[keyof Rows & keyof T & string]

/** The cases of rows, by their path in the table. */
export type Cases = {
  readonly [Entry in Entries<Operations, typeof TABLE> as Entry[0]]?:
    | Case<Readonly<Entry[1]>>
    | readonly Case<Readonly<Entry[1]>>[]
}

/** Fills an empty node, and returns the cases for its content. */
export type Scene = (t: TestNode) => Cases | Promise<Cases>

/** The rows of each test file. `table.test.ts` has all others, so no row is without a file. */
const TOPICS = {
  services: /^(instances|persistent|connected|locations|consumers|overdue)\./,
  sentinel: /^(catalog\.)?sentinel/,
  keys: /^catalog\.(txn|kv|keyTexts)/,
  leases: /^catalog\.(leases|keyedLeases|holders)\./,
  sessions: /^catalog\.(marked|sessions)\./,
  coordination: /^catalog\.(leaders|locks|groups)\./,
  namespaces: /^catalog\.(namespaces|resources|resourceHistory|search|subtrees|types)/,
  machines: /^(catalog\.machines|machineReports|machineInstances)\./,
}

/** Returns the rows of the table as `[path, row]`. An open row is a text. */
export function allRows(rows: object = TABLE, before = ''): (readonly [string, unknown])[] {
  return Object.entries(rows).flatMap(([name, row]: [string, object | string]) =>
    typeof row === 'string' || 'area' in row
      ? [[before + name, row] as const]
      : allRows(row, `${before}${name}.`),
  )
}

const PATHS: ReadonlySet<string> = new Set(allRows().map(([path]) => path))

/** Returns the paths of the rows of a topic that need rights. */
export function rowsAbout(topic: keyof typeof TOPICS | 'others'): string[] {
  const topicOf = (path: string) =>
    Object.entries(TOPICS).find(([, paths]) => paths.test(path))?.[0] ?? 'others'
  return allRows().flatMap(([path, row]) =>
    typeof row !== 'string' && topicOf(path) === topic ? [path] : [],
  )
}

/**
 * Runs the cases of a row, and returns their count. A node serves cases until one has changed it.
 * Fails if the scene has a case for a row that the table lacks.
 */
export async function runCases(path: string, scene: Scene, setUp?: PlanesSetUp): Promise<number> {
  for (let at = 0; ;) {
    await using t = await setUpNode(setUp)
    const all: Readonly<Record<string, unknown>> = await scene(t)
    expect(Object.keys(all).filter((one) => !PATHS.has(one))).toEqual([])
    const cases = [all[path] ?? []].flat() as Case<unknown[]>[]
    const before = stateOf(t)
    for (const one of cases.slice(at)) {
      at += 1
      await runCase(t, { ...one, path }).catch(naming(`case ${at}`))
      if (stateOf(t) !== before) break
    }
    if (at === cases.length) return at
  }
}

function naming(title: string): (error: unknown) => never {
  return (error) => {
    if (error instanceof Error) error.message = `${title}: ${error.message}`
    throw error
  }
}

type Run = Case<unknown[]> & { readonly path: string }

async function runCase(t: TestNode, run: Run): Promise<void> {
  const { path, needs = [], as = needs, lacks, fails, cost = {} } = run
  for (const need of [needs].flat()) {
    const before = stateOf(t)
    const { error } = await call(t, t.as(...allRightsBut(need, run.instead)), run)
    expectRefusal(t, error, need)
    expect(stateOf(t)).toBe(before)
  }

  let isSigned = false
  const [part, name] = methodAt(t.planes, path)
  observe(part, name, (...args) => (isSigned ||= args.some(isSignature)))
  const operations = t.as(...[as].flat())
  const { result, error } = await call(t, operations, run)
  if (lacks) expectRefusal(t, error, lacks)
  else if (fails) expect(error).toMatchObject({ code: fails })
  else expect(error).toBeUndefined()
  if ('returns' in run) expect({ result }).toMatchObject({ result: run.returns })
  if (!lacks || run.audit) expect(t.lines).toEqual(linesOf(run))
  if (lacks) return
  expect({ isSigned }).toEqual({ isSigned: run.isSigned ?? false })
  const charged = t.charged()
  expect((await isRestFree(t, operations)) ? ['removal', charged] : charged).toEqual(
    cost === 'removal' ? [cost, {}] : cost,
  )
}

async function call(t: TestNode, operations: Operations, { path, args }: Run) {
  t.lines.length = 0
  t.charged()
  const [part, name] = methodAt(operations, path)
  try {
    const called = Promise.resolve(part[name]?.(...args))
    const result = await (path.endsWith('backups.restore') ? whileTimePasses(t, called) : called)
    const isIterable = typeof result === 'object' && result && Symbol.iterator in result
    // Some lists yield undefined for an item that they omit.
    return { result: isIterable ? [...(result as Iterable<unknown>)].filter(Boolean) : result }
  } catch (error) {
    return { error }
  }
}

/** A restore waits on the clock of the catalog. */
async function whileTimePasses<T>(t: TestNode, called: Promise<T>): Promise<T> {
  let isOver = false
  const over = () => (isOver = true)
  void called.then(over, over)
  const look = () => t.catalog.clock.advance(10).then(() => isOver || undefined)
  await until('the call ends', look, { everyMs: 1 })
  return called
}

function expectRefusal({ lines }: TestNode, error: unknown, need: Right): void {
  const details = error instanceof RegistryError ? error.details : error
  expect(details).toEqual({ principal: 'team', ...needOf(need) })
  expect(lines).toMatchObject([{ result: 'forbidden' }])
}

function linesOf({ path: operation, audit = [], lacks, fails = 'ok' as ErrorCode }: Run): object[] {
  const who = { principal: 'team', by: 'token', address: ADDRESS }
  return audit.map((one) => ({ ...who, operation, ...one, result: lacks ? 'forbidden' : fails }))
}

function allRightsBut(right: Right, instead: readonly Area[] = []): Right[] {
  const { area, may, name } = needOf(right)
  const lower: Right = `${may === 'write' ? 'read' : 'none'} ${area}`
  const others = AREAS.filter((one) => !instead.includes(one) && (name !== '' || one !== area))
  return [...others.map((one): Right => `write ${one}`), name === '' ? lower : `${lower} ${name}`]
}

/** Makes a further write in the same request, which fails in the plane and so changes nothing. */
async function isRestFree(t: TestNode, { caller }: Operations): Promise<boolean> {
  const { kv } = t.operationsOf(Object.assign(caller, t.as('write keys').caller)).catalog
  await kv.put('rest', bytesOf(''), { ifRevision: 1 }).catch(() => {})
  return t.charged().writes === undefined
}

function methodAt(root: object, path: string) {
  type Part = Record<string, (...args: unknown[]) => unknown>
  const names = path.split('.')
  const name = names.pop() ?? ''
  return [
    names.reduce((part, one) => Reflect.get(part, one) as object, root) as Part,
    name,
  ] as const
}

function isSignature(arg: unknown): boolean {
  const { principal, address } = (arg ?? {}) as Record<string, unknown>
  return principal === 'team' && address === ADDRESS
}

function stateOf({ plane, planes, cluster }: TestNode): string {
  return [plane.revision, planes.catalog.status().revision, cluster.ids()].join()
}
