/**
 * The rules of this protocol for known resource types: defaults for writes, and computed fields for
 * reads.
 *
 * @module
 */

import {
  MACHINE,
  type Namespaces,
  type Properties,
  type Resource,
  type ResourcePlace,
} from '../../operations/index.ts'
import { ALARM_TYPE, asAlarm, asAlarmTemplate, asAlarmUpdate, shownAlarm } from './alarms.ts'
import { asCollect, COLLECT } from './collect-names.ts'
import { nsOf } from './ns.ts'
import { asMachine, rowOf, updateOf } from './rows.ts'

type Kind = Pick<ResourcePlace, 'type' | 'template'>

/** Completes a new resource. Throws `invalid_argument`. */
export function added({ type, template }: Kind, given: Properties): Properties {
  if (type === ALARM_TYPE) return template === true ? asAlarmTemplate(given) : asAlarm(given)
  if (template === true) return given
  if (type === MACHINE) return asMachine(given)
  return type === COLLECT ? asCollect(given) : given
}

/** Completes a resource of a list that replaces all others. Throws `invalid_argument`. */
export function replacing(kind: Kind, given: Properties): Properties {
  return kind.type === ALARM_TYPE ? added(kind, given) : given
}

/** Checks an update of a resource. Throws `invalid_argument`, also if it is empty. */
export function updating({ type, template }: Kind, update: Properties): Properties {
  if (type !== ALARM_TYPE) return updateOf(update)
  return updateOf(template === true ? asAlarmTemplate(update) : asAlarmUpdate(update))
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
