/**
 * The conclusions from the observations of one node, or of all nodes of a site.
 *
 * @module
 */

import { Type, type Static } from 'typebox'
import { Field } from '../schemas.ts'
import { Check, Risk } from './checks.ts'
import { NodeObservations } from './observations.ts'

const NOTES = 'Findings that may be intended or have only just begun, and so are no risks.'

export const Diagnosis = Type.Object({
  node: Field.String('The node that answers.'),
  nowMs: Field.Integer("The node's wall clock, in epoch milliseconds."),
  checks: Field.Array(Check, 'The completed checks. A node omits checks that do not apply to it.'),
  risks: Type.Array(Risk),
  notes: Type.Optional(Field.Array(Type.String(), NOTES)),
  /** A node of an earlier release omits it. */
  observations: Type.Optional(NodeObservations),
})
export type Diagnosis = Static<typeof Diagnosis>

export const Finding = Type.Object({
  ...Risk.properties,
  nodes: Field.Array(
    Type.String(),
    'The nodes that the message calls "this node". Empty if the message names its nodes.',
  ),
  affects: Field.Array(Check, 'Further checks that fail for the same cause.'),
})
export type Finding = Static<typeof Finding>

export const UnexaminedNode = Type.Object({ node: Type.String(), reason: Type.String() })
export type UnexaminedNode = Static<typeof UnexaminedNode>

export const ClusterDiagnosis = Type.Object({
  node: Field.String('The node that answers.'),
  checks: Field.Array(Check, 'The completed checks, once for each node.'),
  risks: Field.Array(Finding, 'One finding for each cause.'),
  notes: Field.Array(Type.String(), NOTES),
  running: Field.Array(Type.String(), 'The nodes from which any node has an answer.'),
  observations: Field.Array(NodeObservations, 'One report of each examined node.'),
  unexamined: Field.Array(UnexaminedNode, 'The nodes that have sent no report.'),
})
export type ClusterDiagnosis = Static<typeof ClusterDiagnosis>
