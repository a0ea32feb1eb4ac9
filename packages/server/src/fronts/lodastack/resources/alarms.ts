/**
 * The fields of an alarm that this protocol computes. The service that evaluates alarms identifies
 * an alarm by its `version`: it loads alarms with a new version, and drops those whose version has
 * disappeared. So the version is computed from the current namespace and content, and is never
 * stored. Renaming the namespace, moving the alarm or copying a template changes the version.
 *
 * @module
 */

import { createHash } from 'node:crypto'
import type { Properties } from '../../../operations/index.ts'
import { groupName, OPERATORS } from '../ns.ts'
import { ID } from './rows.ts'

/** The prefix of the database that lodastack's router has for each namespace. */
const DATABASE = 'collect.'
const VERSION_SEPARATOR = '__'

/** Adds the computed fields. An alarm without groups notifies the operators of its namespace. */
export function shownAlarm(row: Properties, ns: string): Properties {
  const { [ID]: id = '', measurement = '', groups = '' } = row
  const alarm = {
    ...row,
    groups: groups === '' ? groupName(ns, OPERATORS) : groups,
    db: DATABASE + ns,
  }
  const md5 = digestOf(alarm)
  const version = [ns, measurement, id, md5].join(VERSION_SEPARATOR)
  return { ...alarm, md5, version }
}

/** Computes a digest that does not depend on the order of the properties. */
function digestOf(alarm: Properties): string {
  const sorted = Object.entries(alarm).sort(([a], [b]) => (a < b ? -1 : 1))
  return createHash('md5').update(JSON.stringify(sorted)).digest('hex')
}
