/**
 * The built-in types and their primary keys.
 *
 * @module
 */

export const MACHINE = 'machine'
/** The primary key of machines. */
export const HOSTNAME = 'hostname'

/**
 * The type of agent rules. It has no primary key, and appears in the list of types only if it has a
 * description.
 */
export const AGENT_RULE = 'agent-rule'

/**
 * Types whose records describe the namespace that contains them. An inner namespace stores them as
 * templates, but they are not copied to its children.
 */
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
