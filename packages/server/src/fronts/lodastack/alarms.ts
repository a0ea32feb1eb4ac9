/**
 * Alarms. The service that evaluates them identifies an alarm by its `version`: it loads alarms with
 * a new version, and drops those whose version has disappeared. So the version is computed from the
 * current namespace and content and is never stored. A rename of the namespace, a move, or a copy of
 * a template changes it.
 *
 * @module
 */

import { createHash } from 'node:crypto'
import { invalidArgument } from '@rollcall/protocol'
import type { Properties } from '../../operations/index.ts'
import { ID } from './rows.ts'

export const ALARM_TYPE = 'alarm'

/** The prefix of the database that lodastack's router has for each namespace. */
const DATABASE = 'collect.'
const VERSION_SEPARATOR = '__'

const TRIGGERS: readonly string[] = ['threshold', 'relative', 'deadman']
const REQUIRED = [
  'name',
  'measurement',
  'period',
  'every',
  'trigger',
  'level',
  'alert',
  'func',
  'groups',
] as const
/** The fields of a comparison. A deadman alarm has none, since it fires when values are missing. */
const COMPARED = ['value', 'expression'] as const
const DEFAULTS: Properties = { blockstep: '5', maxblocktime: '60', rp: 'loda', enable: 'true' }

/** Returns an alarm to store, with defaults. Throws `invalid_argument` if a required field is missing. */
export function asAlarm(given: Properties): Properties {
  const alarm = { ...withoutTold(given) }
  checkTrigger(alarm)
  const required = alarm['trigger'] === 'deadman' ? REQUIRED : [...REQUIRED, ...COMPARED]
  for (const field of required) if (isEmpty(alarm[field])) throw missing(field)
  for (const [field, value] of Object.entries(DEFAULTS)) {
    if (isEmpty(alarm[field])) alarm[field] = value
  }
  return alarm
}

/** Returns an update to store. Throws `invalid_argument` if it would clear a required field. */
export function asAlarmUpdate(update: Properties): Properties {
  const change = withoutTold(update)
  checkTrigger(change)
  for (const field of REQUIRED) if (change[field] === '') throw missing(field)
  return change
}

/** Returns a template of alarms, or an update of one. It has no groups, since each copy gets its own. */
export function asAlarmTemplate(given: Properties): Properties {
  const template = withoutTold(given)
  return template['groups'] === undefined ? template : { ...template, groups: '' }
}

/** Presents a stored alarm with its computed fields. */
export function shownAlarm(row: Properties, ns: string): Properties {
  const { [ID]: id = '', measurement = '', groups = '' } = row
  const alarm = {
    ...row,
    groups: groups === '' ? operatorsOf(ns) : groups,
    db: DATABASE + ns,
  }
  const md5 = digestOf(alarm)
  const version = [ns, measurement, id, md5].join(VERSION_SEPARATOR)
  return { ...alarm, md5, version }
}

/** Returns the default group of a namespace, named from the root down: `loda.product.server-op`. */
function operatorsOf(ns: string): string {
  return `${ns.split('.').reverse().join('.')}-op`
}

/** Computes a digest that does not depend on the order of the properties. */
function digestOf(alarm: Properties): string {
  const sorted = Object.entries(alarm).sort(([a], [b]) => (a < b ? -1 : 1))
  return createHash('md5').update(JSON.stringify(sorted)).digest('hex')
}

/** Removes the computed fields, which a client may send back. */
function withoutTold({ db: _db, md5: _md5, version: _version, ...own }: Properties): Properties {
  return own
}

function checkTrigger({ trigger = '' }: Properties): void {
  if (trigger === '' || TRIGGERS.includes(trigger)) return
  const message = `trigger must be one of ${TRIGGERS.join(', ')}.`
  throw invalidArgument(message, { field: 'trigger' })
}

function isEmpty(value: string | undefined): boolean {
  return value === undefined || value === ''
}

function missing(field: string): Error {
  return invalidArgument(`${field} is missing; every alarm requires it.`, { field })
}
