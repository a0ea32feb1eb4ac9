/**
 * Resources in the format of this protocol: flat objects of strings that include the id.
 *
 * @module
 */

import { invalidArgument, unlessCode } from '@rollcall/protocol'
import {
  HOSTNAME,
  type NewResource,
  type Properties,
  type Resource,
  type ResourcePlace,
  type Resources,
} from '../../../operations/index.ts'

/** The name of the id. */
export const ID = '_id'
const STATUS = 'status'
const ONLINE = 'online'

/** Presents a resource. */
export function flatResourceOf({ id, properties }: Resource): Properties {
  return { [ID]: id, ...withoutId(properties) }
}

/** Reads a resource, and keeps its id if it has one. Throws `invalid_argument` without any other property. */
export function resourceOf(row: Properties): NewResource {
  const properties = withoutId(row)
  if (Object.keys(properties).length === 0) {
    throw invalidArgument('A resource must have at least one property besides its id.', {
      field: 'resource',
    })
  }
  const id = row[ID] ?? ''
  return { properties, ...(id !== '' && { id }) }
}

/** Reads an update and ignores the id, which cannot change. Throws `invalid_argument` if it is empty. */
export function updateOf(update: Properties): Properties {
  const properties = withoutId(update)
  if (Object.keys(properties).length > 0) return properties
  throw invalidArgument('update must have at least one property besides the id.', {
    field: 'update',
  })
}

/** Returns the resource that a write is about to change or copy, if it exists. */
export function storedAt(
  resources: Resources,
  { type, id, ns, template }: ResourcePlace & { readonly id: string },
): Resource | undefined {
  // Ignore errors here: the write will fail too, and its error names the right that it needs.
  return unlessCode('any', () => resources.byId(type, id, { ns, template })[0])
}

/** Sets the default status of a machine. */
export function asMachine(properties: Properties): Properties {
  return (properties[STATUS] ?? '') === '' ? { ...properties, [STATUS]: ONLINE } : properties
}

/** Returns the hostname of a machine. Throws `invalid_argument` if it is missing. */
export function requiredHostname(properties: Properties): string {
  const hostname = properties[HOSTNAME] ?? ''
  if (hostname !== '') return hostname
  throw invalidArgument('hostname is missing.', { field: HOSTNAME })
}

function withoutId({ [ID]: _id, ...properties }: Properties): Properties {
  return properties
}
