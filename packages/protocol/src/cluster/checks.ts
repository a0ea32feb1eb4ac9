/**
 * The names of the checks of `doctor`, and the form of what they find.
 *
 * @module
 */

import { Type, type Static } from 'typebox'
import { Field } from '../schemas.ts'

export const CHECKS = [
  'files',
  'disk',
  'access',
  'tls',
  'certificates',
  'address',
  'peers',
  'clocks',
  'versions',
  'memory',
  'catalog',
  'etcd',
  'sessions',
  'audit',
  'backups',
  'refusals',
  'aliases',
  'shares',
  'dns',
  'consul',
  'lodastack',
  'mirrors',
  'agents',
  'options',
  'instances',
  'updates',
] as const
export type CheckName = (typeof CHECKS)[number]

export const Check = Type.Enum([...CHECKS])

export const Risk = Type.Object({
  check: Check,
  message: Field.String('The problem, and what to do about it.'),
})
export type Risk = Static<typeof Risk>
