/**
 * Reads environment variables.
 *
 * @module
 */

/** The environment, as variables by name. */
export type Environment = Readonly<Record<string, string | undefined>>

/** Returns the value of a variable. An empty variable counts as unset. */
export function setIn(env: Environment, name: string): string | undefined {
  return env[name] === '' ? undefined : env[name]
}
