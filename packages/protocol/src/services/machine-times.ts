/**
 * The properties of a machine that contain a time in epoch seconds.
 *
 * @module
 */

const NAMES: ReadonlySet<string> = new Set(['deadSince', 'sleep'])
const SECONDS = /^[1-9]\d{0,11}$/

/** Returns the time in a property as epoch milliseconds, or undefined if it is not a time. */
export function machineTimeMsOf(type: string, name: string, value: string): number | undefined {
  const isTime = type === 'machine' && NAMES.has(name) && SECONDS.test(value)
  return isTime ? Number(value) * 1_000 : undefined
}
