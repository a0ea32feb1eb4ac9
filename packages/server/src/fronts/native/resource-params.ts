/**
 * Parameters that identify resources.
 *
 * @module
 */

import { Type } from 'typebox'

export const ResourceTypeParam = Type.String({
  minLength: 1,
  description: 'machine, collect, alarm, deploy, or a type of your own.',
})

export const ResourceIdParam = Type.String({ minLength: 1 })

export const NS = Type.String({ description: 'The path of the namespace; empty for the root.' })

export const TEMPLATE = Type.Optional(
  Type.Enum(['0', '1'], {
    description:
      '1: the templates that an inner namespace copies to new namespaces, instead of resources.',
  }),
)

export function isTemplate(template: string | undefined): boolean {
  return template === '1'
}
