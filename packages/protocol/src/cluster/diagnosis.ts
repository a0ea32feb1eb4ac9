/**
 * The result of the checks that a node makes of itself and its cluster.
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
] as const
export type CheckName = (typeof CHECKS)[number]

const Check = Type.Enum([...CHECKS])

export const Risk = Type.Object({
  check: Check,
  message: Field.String('The problem, and what to do about it.'),
})
export type Risk = Static<typeof Risk>

export const Diagnosis = Type.Object({
  node: Field.String('The node that answers.'),
  nowMs: Field.Integer("The node's wall clock, in epoch milliseconds."),
  checks: Field.Array(Check, 'The completed checks. A node omits checks that do not apply to it.'),
  risks: Type.Array(Risk),
  notes: Type.Optional(
    Field.Array(
      Type.String(),
      'Findings in the inventory that may be intended, and so are no risks.',
    ),
  ),
})
export type Diagnosis = Static<typeof Diagnosis>
