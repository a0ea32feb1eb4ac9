/**
 * The terms of access rules, which nodes, the command line and the dashboard share.
 *
 * @module
 */

export const AREAS = [
  'services',
  'keys',
  'namespaces',
  'coordination',
  'sentinel',
  'metrics',
  'operator',
] as const

export type Area = (typeof AREAS)[number]

/** Each level includes the ones before it. */
export const LEVELS = ['none', 'read', 'write'] as const

export type Level = (typeof LEVELS)[number]

export interface AccessRule {
  /** The name of the policy that has this rule. */
  readonly policy: string
  readonly area: Area
  readonly prefix: string
  /** Only for services. Without it, the rule applies to every env. */
  readonly env?: string
  readonly may: Level
}
