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
import { groupName, OPERATORS } from './ns.ts'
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
] as const
/** The fields of a comparison. A deadman alarm has none, since it fires when values are missing. */
const COMPARED = ['value', 'expression'] as const
const DEFAULTS: Properties = { blockstep: '5', maxblocktime: '60', rp: 'loda', enable: 'true' }

/** Returns an alarm to store, with defaults. Throws `invalid_argument` if a required field is missing. */
export function asAlarm(given: Properties): Properties {
  const alarm = asAlarmCopy(given)
  if (isEmpty(alarm['groups'])) throw missing('groups')
  return alarm
}

/** As `asAlarm`, but an alarm without groups notifies the operators of its namespace. */
export function asAlarmCopy(given: Properties): Properties {
  const alarm = { ...withoutTold(given) }
  checkTrigger(alarm)
  const [lacking] = lackingIn(alarm)
  if (lacking !== undefined) throw missing(lacking)
  for (const [field, value] of Object.entries(DEFAULTS)) {
    if (isEmpty(alarm[field])) alarm[field] = value
  }
  return alarm
}

/** Returns a template of alarms. It has no groups, since each copy gets its own. */
export function asAlarmTemplate(given: Properties): Properties {
  const template = asAlarmCopy(given)
  return template['groups'] === undefined ? template : { ...template, groups: '' }
}

/** Returns an update to store. Throws `invalid_argument` if the alarm would lose a required field. */
export function asAlarmUpdate(update: Properties, stored: Properties = {}): Properties {
  const change = { ...withoutTold(update) }
  checkTrigger(change)
  for (const field of [...REQUIRED, 'groups']) if (change[field] === '') throw missing(field)
  const before = lackingIn(stored)
  const lost = lackingIn({ ...stored, ...change }).find((field) => !before.includes(field))
  if (lost !== undefined) throw missing(lost)
  for (const [field, value] of Object.entries(DEFAULTS)) {
    if (change[field] === '') change[field] = value
  }
  return change
}

function lackingIn(alarm: Properties): readonly string[] {
  const required = alarm['trigger'] === 'deadman' ? REQUIRED : [...REQUIRED, ...COMPARED]
  return required.filter((field) => isEmpty(alarm[field]))
}

/** Presents a stored alarm with its computed fields. */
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
