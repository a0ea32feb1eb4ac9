/**
 * Compares the properties of a resource with the fields of its type. The node, imports and forms use
 * these functions, so they agree on which resources are incomplete.
 *
 * @module
 */

import type { ResourceField } from './resource-type.ts'
import type { FieldFault, Resource } from './resource.ts'

type Properties = Resource['properties']

export const IS_MISSING = 'is missing'

/** Returns at most one fault for each field, in their order. An empty property counts as absent. */
export function fieldFaults(
  fields: readonly ResourceField[],
  properties: Properties,
): FieldFault[] {
  return fields.flatMap((field) => {
    const reason = faultReason(field, properties)
    return reason === undefined ? [] : { property: field.name, reason }
  })
}

/**
 * Returns the faults that a change introduces: faults in the properties that it changes, and in
 * properties that had no fault before. This lets users repair an incomplete resource in steps.
 * Without `before`, the resource is new.
 */
export function addedFaults(
  fields: readonly ResourceField[],
  after: Properties,
  before?: Properties,
): FieldFault[] {
  const faults = fieldFaults(fields, after)
  if (!before) return faults
  const known = new Set(fieldFaults(fields, before).map(({ property }) => property))
  return faults.filter(
    ({ property }) => !known.has(property) || (after[property] ?? '') !== (before[property] ?? ''),
  )
}

export function isFieldRequired(field: ResourceField, properties: Properties): boolean {
  const { required, requiredIf, requiredUnless } = field
  if (requiredIf) return hasAll(properties, requiredIf)
  return requiredUnless ? !hasAll(properties, requiredUnless) : required === true
}

/** Returns a text such as `level, alert are missing; interval must be a number of seconds`. */
export function faultsText(faults: readonly FieldFault[]): string {
  const missing = faults.flatMap(({ property, reason }) => (reason === IS_MISSING ? property : []))
  const others = faults.flatMap(({ property, reason }) =>
    reason === IS_MISSING ? [] : `${property} ${reason}`,
  )
  const verb = missing.length === 1 ? 'is' : 'are'
  return [...(missing.length > 0 ? [`${missing.join(', ')} ${verb} missing`] : []), ...others].join(
    '; ',
  )
}

function faultReason(field: ResourceField, properties: Properties): string | undefined {
  const { name, choices, formats = [] } = field
  const value = properties[name] ?? ''
  if (value === '') return isFieldRequired(field, properties) ? IS_MISSING : undefined
  if (choices?.includes(value) === false) return `must be one of ${choices.join(', ')}`
  return formats.find(
    ({ when = {}, pattern }) => hasAll(properties, when) && !new RegExp(pattern).test(value),
  )?.reason
}

function hasAll(properties: Properties, wanted: Properties): boolean {
  return Object.entries(wanted).every(([name, value]) => properties[name] === value)
}
