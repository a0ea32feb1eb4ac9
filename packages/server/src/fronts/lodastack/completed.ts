/**
 * The rules of this protocol for known resource types: defaults for writes, and computed fields for
 * reads.
 *
 * @module
 */

import { isDeepStrictEqual } from 'node:util'
import { invalidArgument, RegistryError } from '@rollcall/protocol'
import {
  MACHINE,
  type Namespaces,
  type Properties,
  type Resource,
  type ResourcePlace,
} from '../../operations/index.ts'
import {
  ALARM_TYPE,
  asAlarm,
  asAlarmCopy,
  asAlarmTemplate,
  asAlarmUpdate,
  shownAlarm,
} from './alarms.ts'
import { asCollect, checkCollectUpdate, COLLECT } from './collects.ts'
import { nsOf } from './ns.ts'
import { asMachine, rowOf, updateOf } from './rows.ts'

type Kind = Pick<ResourcePlace, 'type' | 'template'>

/** Completes a new resource. Throws `invalid_argument`. */
export function added({ type, template }: Kind, given: Properties): Properties {
  if (type === ALARM_TYPE) return template === true ? asAlarmTemplate(given) : asAlarm(given)
  if (type === COLLECT) return asCollect(given)
  return type === MACHINE && template !== true ? asMachine(given) : given
}

/**
 * Completes a resource of a list that replaces all others. One that is written back as it is stored is
 * not new. Throws `invalid_argument`.
 */
export function replacing(kind: Kind, given: Properties, stored?: Properties): Properties {
  return kind.type === MACHINE || isDeepStrictEqual(given, stored) ? given : added(kind, given)
}

/** Completes the copy of a resource or template, which another protocol may have written. Throws `invalid_argument`. */
export function copied(type: string, original: Properties): Properties {
  try {
    if (type === ALARM_TYPE) return asAlarmCopy(original)
    return type === COLLECT ? asCollect(original) : original
  } catch (error) {
    if (!(error instanceof RegistryError)) throw error
    const message = `The ${type} "${original['name'] ?? ''}" cannot be copied; complete or delete it first: ${error.message}`
    throw invalidArgument(message, error.details)
  }
}

/** Checks an update of a resource. Throws `invalid_argument`, also if it is empty. */
export function updating(
  { type, template }: Kind,
  update: Properties,
  stored: Properties = {},
): Properties {
  if (type === COLLECT) checkCollectUpdate(update, stored)
  if (type !== ALARM_TYPE) return updateOf(update)
  if (template !== true || update['groups'] === undefined)
    return updateOf(asAlarmUpdate(update, stored))
  const { groups: _groups, ...own } = update
  return { ...asAlarmUpdate(own, stored), groups: '' }
}

/** Presents a resource. */
export function shown(
  { template }: Pick<Kind, 'template'>,
  resource: Resource,
  namespaces: Pick<Namespaces, 'rootName'>,
): Properties {
  const row = rowOf(resource)
  if (resource.type !== ALARM_TYPE || template === true) return row
  return shownAlarm(row, nsOf(resource.ns, namespaces))
}
