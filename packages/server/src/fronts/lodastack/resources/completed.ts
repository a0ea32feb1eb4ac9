/**
 * Translates between the rows of this protocol and resources. The fields of a type decide what is
 * complete. The native API only marks an incomplete resource; this protocol rejects the write.
 *
 * @module
 */

import { isDeepStrictEqual } from 'node:util'
import {
  addedFaults,
  ALARM,
  BUILT_IN_FIELDS,
  faultsText,
  incompleteOf,
  invalidArgument,
  IS_MISSING,
  RegistryError,
  withDerived,
} from '@rollcall/protocol'
import {
  MACHINE,
  type Properties,
  type Resource,
  type ResourcePlace,
} from '../../../operations/index.ts'
import { shownAlarm } from './alarms.ts'
import { nsOf, type Tree } from '../ns.ts'
import { asMachine, resourceOf, flatResourceOf, updateOf } from './rows.ts'

type Kind = Pick<ResourcePlace, 'type' | 'template'>

/** The field in which an answer says what an incomplete resource lacks. */
const INCOMPLETE = '_incomplete'

/** Completes a new resource. Throws `invalid_argument`. */
export function added(kind: Kind, given: Properties): Properties {
  const { type, template } = kind
  if (type === MACHINE && template !== true) return asMachine(given)
  const properties = completed(type, given)
  return type === ALARM ? withGroups(kind, properties, { isNew: true }) : properties
}

/**
 * Completes a resource in a list that replaces all existing resources. A resource that is written
 * back as it was read, or as it is stored, does not count as new. Throws `invalid_argument`.
 */
export function replacing(
  kind: Kind,
  given: Properties,
  { stored, tree }: { readonly stored: Resource | undefined; readonly tree: Tree },
): Properties {
  if (kind.type === MACHINE) return given
  if (!stored) return added(kind, given)
  const forms = [stored.properties, resourceOf(presentCompleted(kind, stored, tree)).properties]
  const own = withoutComputed(kind.type, given)
  const isSame = forms.some((form) => isDeepStrictEqual(own, withoutComputed(kind.type, form)))
  return isSame ? stored.properties : added(kind, given)
}

/** Completes the copy of a resource or template, which another protocol may have written. Throws `invalid_argument`. */
export function copied(type: string, original: Properties): Properties {
  try {
    return completed(type, original)
  } catch (error) {
    if (!(error instanceof RegistryError)) throw error
    const message = `The ${type} "${original['name'] ?? ''}" cannot be copied; complete or delete it first: ${error.message}`
    throw invalidArgument(message, error.details)
  }
}

/**
 * Returns the update to store. Throws `invalid_argument` if the update is empty or adds a
 * validation fault.
 */
export function updating(kind: Kind, update: Properties, stored: Properties = {}): Properties {
  const { type } = kind
  const change = { ...updateOf(withoutComputed(type, update)) }
  checkFields(type, { ...stored, ...change }, stored)
  for (const { name, default: value } of BUILT_IN_FIELDS.get(type) ?? []) {
    if (value !== undefined && change[name] === '') change[name] = value
  }
  return type === ALARM ? withGroups(kind, change, { isNew: false }) : change
}

/** Presents a resource as if this protocol had written it. A template stays as it is stored. */
export function presentCompleted(
  { template }: Pick<Kind, 'template'>,
  resource: Resource,
  tree: Tree,
): Properties {
  const { type, ns, properties } = resource
  const own = withoutComputed(type, flatResourceOf(resource))
  const derived = template === true ? own : withDerived(type, own)
  const row = type === ALARM && template !== true ? shownAlarm(derived, nsOf(ns, tree)) : derived
  const faults = incompleteOf(type, properties)
  return faults ? { ...row, [INCOMPLETE]: faultsText(faults) } : row
}

function completed(type: string, given: Properties): Properties {
  checkFields(type, given)
  return withDerived(type, withoutComputed(type, given))
}

function checkFields(type: string, after: Properties, before?: Properties): void {
  const fields = BUILT_IN_FIELDS.get(type) ?? []
  const [fault] = addedFaults(fields, after, before)
  if (!fault) return
  const { property: field, reason } = fault
  const isAlwaysRequired = fields.some(({ name, required }) => name === field && required)
  if (reason === IS_MISSING && isAlwaysRequired) throw missing(type, field)
  throw invalidArgument(`${field} ${reason}.`, { field })
}

/**
 * Checks an alarm's `groups`, which this protocol requires the writer to name. A template has no
 * groups, since each copy gets its own.
 */
function withGroups(
  { template }: Kind,
  alarm: Properties,
  { isNew }: { readonly isNew: boolean },
): Properties {
  const { groups } = alarm
  if (template === true) return groups === undefined ? alarm : { ...alarm, groups: '' }
  if (groups === '' || (isNew && groups === undefined)) throw missing(ALARM, 'groups')
  return alarm
}

/** Removes the fields that `presentCompleted` computes, which a client may send back. */
function withoutComputed(type: string, row: Properties): Properties {
  if (!BUILT_IN_FIELDS.has(type)) return row
  const { [INCOMPLETE]: _incomplete, ...marked } = row
  const { db: _db, md5: _md5, version: _version, ...alarm } = marked
  return type === ALARM ? alarm : marked
}

function missing(type: string, field: string): RegistryError {
  return invalidArgument(`${field} is missing; every ${type} requires it.`, { field })
}
