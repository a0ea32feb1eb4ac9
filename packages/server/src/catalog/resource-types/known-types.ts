/**
 * The built-in types and their primary keys.
 *
 * @module
 */

export const MACHINE = 'machine'
/** The primary key of machines. */
export const HOSTNAME = 'hostname'

/** Has no primary key, and is in the list of types only with a description. */
export const AGENT_RULE = 'agent-rule'

/** Records about the namespace that has them. An inner one stores them as templates, which are not copied. */
export const OWN_TYPES = {
  user: 'lodastack-user',
  group: 'lodastack-group',
  dashboard: 'lodastack-dashboard',
} as const

export const KNOWN_TYPES: ReadonlyMap<string, string> = new Map([
  ['alarm', 'name'],
  ['collect', 'name'],
  ['deploy', 'name'],
  [MACHINE, HOSTNAME],
])
