/**
 * Collects. Agents derive the names of measurements from them, so the collect of a
 * measurement can be found by its name.
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol'
import type { Properties } from '../../operations/index.ts'

export const COLLECT = 'collect'

const SEPARATOR = '.'
const PROCESS = 'PROC'
const PORT = 'PORT'
/** Types whose collects have a name of the user. All others measure the system and have fixed names. */
const TYPES: ReadonlySet<string> = new Set([PROCESS, PORT, 'PLUGIN', 'API'])
/** Excludes the dot, which separates the parts of a measurement. */
const NAME = /^[A-Za-z0-9-]+$/

/** The parts of a measurement that name its collect, by the first part. `min`: the least number of parts. */
const PARTS: Readonly<
  Record<string, { readonly from: number; readonly to: number; readonly min: number }>
> = {
  PROC: { from: 0, to: 2, min: 2 },
  PLUGIN: { from: 0, to: 2, min: 2 },
  PORT: { from: 0, to: Infinity, min: 2 },
  RUN: { from: 1, to: 3, min: 4 },
}

/**
 * Returns a collect to store, with its type and port in the name: `PROC.nginx`, `PORT.web.80`. Throws
 * `invalid_argument` for an invalid name, and if a field is missing without which agents skip it.
 */
export function asCollect(collect: Properties): Properties {
  const { measurement_type: type = '', name = '', port = '' } = collect
  const [fault] = faultsOf(collect)
  if (fault) throw invalidArgument(fault.message, { field: fault.field })
  if (!TYPES.has(type) || name.startsWith(type + SEPARATOR)) return collect
  // Names of processes may contain dots, such as python2.7.
  const own = type === PROCESS ? name.replaceAll(SEPARATOR, '-') : name
  if (!NAME.test(own)) {
    const message = `The name of a collect of type ${type} may contain only letters, digits and dashes.`
    throw invalidArgument(message, { field: 'name' })
  }
  const parts = type === PORT ? [type, own, port] : [type, own]
  return { ...collect, name: parts.join(SEPARATOR) }
}

/** Throws `invalid_argument` if an update adds a fault to a collect. */
export function checkCollectUpdate(update: Properties, stored: Properties): void {
  const before = new Set(faultsOf(stored).map(({ message }) => message))
  const fault = faultsOf({ ...stored, ...update }).find(({ message }) => !before.has(message))
  if (fault) throw invalidArgument(fault.message, { field: fault.field })
}

function faultsOf(collect: Properties): readonly { field: string; message: string }[] {
  const { measurement_type: type, interval = '' } = collect
  const required = ['name', 'measurement_type', ...(type === PORT ? ['port'] : [])]
  const faults = required
    .filter((field) => (collect[field] ?? '') === '')
    .map((field) => ({
      field,
      message: `${field} is missing${field === 'port' ? '' : '; every collect requires it'}.`,
    }))
  if (/^\d*$/.test(interval)) return faults
  return [...faults, { field: 'interval', message: 'interval must be a number of seconds.' }]
}

/**
 * Returns the collects of measurements without duplicates: `PROC.bin` for `PROC.bin.cpu.idle`,
 * `API.ping` for `RUN.API.ping.ms`. Ignores system measurements, whose collects cannot be deleted.
 */
export function collectsOf(measurements: readonly string[]): readonly string[] {
  const names = measurements.flatMap((measurement) => {
    const parts = measurement.split(SEPARATOR)
    const which = PARTS[parts[0] ?? '']
    if (!which || parts.length < which.min) return []
    return parts.slice(which.from, which.to).join(SEPARATOR)
  })
  return [...new Set(names)]
}
