/**
 * The kinds, actions and sources of changes. Browsers load this module, so it has no schemas.
 *
 * @module
 */

export const CHANGE_KINDS = [
  'deployment',
  'instance',
  'machine',
  'key',
  'resource',
  'sentinel',
  'lease',
] as const
export type ChangeKind = (typeof CHANGE_KINDS)[number]

export const CHANGE_ACTIONS = [
  'deployed',
  'registered',
  'restarted',
  'deregistered',
  'silent',
  'unreachable',
  'returned',
  'failed',
  'recovered',
  'drained',
  'undrained',
  'weighted',
  'edited',
  'moved',
  'created',
  'changed',
  'deleted',
] as const
export type ChangeAction = (typeof CHANGE_ACTIONS)[number]

export const CHANGE_SOURCES = ['instances', 'keys', 'leases', 'resources'] as const
