/**
 * Warns about options that a call does not know, which JavaScript would otherwise drop silently. An
 * error would break programs that have passed such an option to an earlier release.
 *
 * @module
 */

import type { Logger } from '@rollcall/runtime'
import { unknownOption } from '../registry/check-options.ts'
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

export type KnownOf<Options> = KnownOptions<keyof NonNullable<Options> & string>

type Row<Arguments> = { readonly [At in keyof Arguments]-?: KnownOf<Arguments[At]> | null }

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
  if (typeof options !== 'object') {
    const reason = () =>
      `${call} takes an object of options, not a ${typeof options}. It has: ${known.names.join(', ')}.`
    return warnOnce(checked, typeof options, reason)
  }
  for (const name of Object.keys(options)) {
    if (known.names.includes(name) || Reflect.get(options, name) === undefined) continue
    warnOnce(checked, name, () => unknownOption(call, name, known.names))
  }
}

/** Makes the methods of `calls` check their options. `path` is its name in the client, such as `kv.`. */
export function checkCalls<Calls extends object>(
  calls: Calls,
  table: NoInfer<Table<Calls>>,
  { path, log }: { readonly path: string; readonly log: Logger | undefined },
): void {
  const methods = Object.getPrototypeOf(calls) as Record<string, (...values: unknown[]) => unknown>
  for (const [name, row] of Object.entries<readonly (OptionCheck['known'] | null)[]>(table)) {
    const checks = row.map((known) => known && { call: `${path}${name}()`, known, log })
    const value = (...values: unknown[]): unknown => {
      for (const [at, check] of checks.entries()) if (check) warnAboutUnknown(values[at], check)
      return methods[name]?.apply(calls, values)
    }
    Object.defineProperty(calls, name, { value, writable: true, configurable: true })
  }
}

/**
 * Warns once for all calls of a group such as `kv`, because calls pass their options on, as `every`
 * does to `list`.
 */
function warnOnce(
  { call, log = consoleLog }: OptionCheck,
  name: string,
  reason: () => string,
): void {
  const seen = warned.get(log) ?? new Set()
  const id = `${call.slice(0, call.lastIndexOf('.') + 1)} ${name}`
  if (seen.has(id) || seen.size === WARNINGS_MAX) return
  warned.set(log, seen.add(id))
  log.warn({ reason: reason() }, 'ignored an unknown option')
}
