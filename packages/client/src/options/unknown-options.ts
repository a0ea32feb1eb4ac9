/**
 * Warns about unknown options and wrong values, which JavaScript would otherwise drop silently. An
 * error would break programs that have passed such an argument to an earlier release.
 *
 * @module
 */

import { closest } from '@rollcall/protocol'
import type { Logger } from '@rollcall/runtime'
import { consoleLog } from '../registry/console-log.ts'

/** The names of all options of one argument. The variance makes the compiler demand exactly these. */
export interface KnownOptions<in out Name extends string> {
  readonly names: readonly Name[]
}

/**
 * Marks an argument that is data and is not checked here: the registry validates it, or it may have
 * additional fields.
 */
export const _ = null

/** Marks an argument that is stored as bytes. */
export const VALUE = 'value'

export type KnownOf<Options> = KnownOptions<keyof NonNullable<Options> & string>

type Marker = typeof _ | typeof VALUE

type Row<Arguments> = { readonly [At in keyof Arguments]-?: KnownOf<Arguments[At]> | Marker }

type Call = (...values: never[]) => unknown

type TakesObject<Member> = Member extends Call
  ? [Extract<Parameters<Member>[number], object>] extends [never]
    ? false
    : true
  : false

/** For each method that takes an object, one entry for each of its parameters. */
export type Table<Calls> = {
  readonly [Name in keyof Calls as TakesObject<Calls[Name]> extends true ? Name : never]: Row<
    Parameters<Extract<Calls[Name], Call>>
  >
}

/**
 * Limits the warnings, since a program that passes data as options could have any number of names.
 */
const WARNINGS_MAX = 100

const warned = new WeakMap<Logger, Set<string>>()

export function only<Name extends string>(...names: readonly Name[]): NoInfer<KnownOptions<Name>> {
  return { names }
}

export interface OptionCheck {
  /** The name of the call, such as `kv.watch()`. */
  readonly call: string
  readonly known: { readonly names: readonly string[] }
  /** Receives the warning. Default: stderr, even for a client that logs nothing else. */
  readonly log: Logger | undefined
}

export function warnAboutUnknown(options: unknown, checked: OptionCheck): void {
  const { call, known } = checked
  if (options === undefined || options === null) return
  // These have no properties of their own, so they would pass as empty options.
  if (
    typeof options !== 'object' ||
    [URL, Promise, Map, AbortSignal].some((type) => options instanceof type)
  ) {
    const reason = () =>
      `${call} takes an object of options, not ${describeType(options)}. It has: ${known.names.join(', ')}.`
    return warnOnce(checked, { name: typeof options, reason })
  }
  for (const name of Object.keys(options)) {
    if (known.names.includes(name) || Reflect.get(options, name) === undefined) continue
    warnOnce(checked, { name, reason: () => unknownOption(call, name, known.names) })
  }
}

export function unknownOption(call: string, name: string, known: readonly string[]): string {
  const meant = closest(name, known)
  const hint = meant === undefined ? `It has: ${known.join(', ')}.` : `Did you mean "${meant}"?`
  return `${call} has no option "${name}". ${hint}`
}

export function warnUnlessValue(value: unknown, checked: Omit<OptionCheck, 'known'>): void {
  if (typeof value === 'string' || ArrayBuffer.isView(value)) return
  const name = describeType(value)
  const reason = () => `${checked.call} takes a string or a Uint8Array as the value, not ${name}.`
  warnOnce(checked, { name, reason, message: 'a value of the wrong type may be stored as empty' })
}

function describeType(value: unknown): string {
  if (value === undefined || value === null) return String(value)
  if (typeof value !== 'object') return `a ${typeof value}`
  return `an instance of ${Object.prototype.toString.call(value).slice('[object '.length, -1)}`
}

/** Makes the methods of `calls` check their options. `path` is its name in the client, such as `kv.`. */
export function checkCalls<Calls extends object>(
  calls: Calls,
  table: NoInfer<Table<Calls>>,
  { path, log }: { readonly path: string; readonly log: Logger | undefined },
): void {
  const methods = Object.getPrototypeOf(calls) as Record<string, (...values: unknown[]) => unknown>
  for (const [name, row] of Object.entries<readonly (OptionCheck['known'] | Marker)[]>(table)) {
    const call = `${path}${name}()`
    const value = (...values: unknown[]): unknown => {
      for (const [at, known] of row.entries()) {
        if (known === VALUE) warnUnlessValue(values[at], { call, log })
        else if (known) warnAboutUnknown(values[at], { call, known, log })
      }
      return methods[name]?.apply(calls, values)
    }
    Object.defineProperty(calls, name, { value, writable: true, configurable: true })
  }
}

interface Warning {
  /** Warnings with the same name are repetitions. */
  readonly name: string
  readonly reason: () => string
  readonly message?: string
}

/**
 * Warns once for all calls of a group such as `kv`, because calls pass their options on, as `every`
 * does to `list`.
 */
function warnOnce(
  { call, log = consoleLog }: Omit<OptionCheck, 'known'>,
  { name, reason, message = 'ignored an unknown option' }: Warning,
): void {
  const seen = warned.get(log) ?? new Set()
  const id = `${call.slice(0, call.lastIndexOf('.') + 1)} ${name}`
  if (seen.has(id) || seen.size === WARNINGS_MAX) return
  warned.set(log, seen.add(id))
  log.warn({ reason: reason() }, message)
}
