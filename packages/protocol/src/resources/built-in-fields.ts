/**
 * The built-in descriptions of alarms and collects: what lodastack's services need to use them.
 *
 * Unlike a schema, fields reject no write of the native API, and nothing that is derived from them
 * has to be stored. Faults and defaults are computed for each read, so they also apply to resources
 * from backups and from nodes of other releases.
 *
 * @module
 */

import { fieldFaults } from './field-faults.ts'
import type { ResourceField } from './resource-type.ts'
import type { FieldFault, Resource } from './resource.ts'

type Properties = Resource['properties']

export const ALARM = 'alarm'
export const COLLECT = 'collect'

const required = true
/** A deadman alarm compares nothing: it fires when values are missing. */
const requiredUnless = { trigger: 'deadman' }

const ALARM_FIELDS: readonly ResourceField[] = [
  { name: 'name', required, description: 'Unique in the namespace.', example: 'cpu is busy' },
  { name: 'measurement', required, description: 'What is watched.', example: 'cpu.idle' },
  { name: 'period', required, description: 'The time that one query covers.', example: '5m' },
  { name: 'every', required, description: 'The time between two queries.', example: '1m' },
  {
    name: 'trigger',
    required,
    description: 'Fires on a value, a change, or missing values.',
    choices: ['threshold', 'relative', 'deadman'],
  },
  { name: 'level', required, description: 'The urgency; 1 is the highest.', example: '2' },
  { name: 'alert', required, description: 'Channels, separated by commas.', example: 'mail,sms' },
  { name: 'func', required, description: 'Combines the values of a period.', example: 'mean' },
  { name: 'value', requiredUnless, description: 'The limit.', example: '10' },
  { name: 'expression', requiredUnless, description: 'Compares with the limit.', example: '<' },
  { name: 'groups', description: 'Who is notified. Default: the operators of the namespace.' },
  { name: 'groupby', description: 'Tags that are evaluated separately.', example: 'host' },
  { name: 'where', description: 'A condition of the query.', example: "host = 'db-1'" },
  { name: 'enable', description: 'false turns the alarm off.', default: 'true' },
  { name: 'blockstep', description: 'Minutes added to each pause in messages.', default: '5' },
  { name: 'maxblocktime', description: 'The longest pause, in minutes.', default: '60' },
  { name: 'rp', description: 'The retention policy in InfluxDB.', default: 'loda' },
]

/**
 * The user names the collects of these types. All other types measure the system and have fixed
 * names.
 */
const NAMED_TYPES: readonly string[] = ['PROC', 'PORT', 'PLUGIN', 'API']

const COLLECT_FIELDS: readonly ResourceField[] = [
  {
    name: 'name',
    required,
    description: 'Unique in the namespace.',
    example: 'nginx',
    // Dots separate the parts of a measurement, so dots in a process name (python2.7) become
    // dashes.
    formats: NAMED_TYPES.map((type) => ({
      when: { measurement_type: type },
      pattern: `^(${type}\\.|[A-Za-z0-9_${type === 'PROC' ? '.' : ''}-]+$)`,
      reason: `may contain only letters, digits, dashes and underscores in a collect of type ${type}`,
    })),
  },
  {
    name: 'measurement_type',
    required,
    description: `${NAMED_TYPES.join(', ')}, or a part of the system such as CPU.`,
    example: 'PROC',
  },
  {
    name: 'port',
    requiredIf: { measurement_type: 'PORT' },
    description: 'For PORT: the port that must be open.',
    example: '80',
  },
  {
    name: 'interval',
    description: 'Seconds between two measurements.',
    example: '10',
    formats: [{ pattern: '^[0-9]+$', reason: 'must be a number of seconds' }],
  },
  { name: 'bin_path', description: 'For PROC: the path of the program.' },
  { name: 'git', description: 'For PLUGIN: its repository.' },
]

export const BUILT_IN_FIELDS: ReadonlyMap<string, readonly ResourceField[]> = new Map([
  [ALARM, ALARM_FIELDS],
  [COLLECT, COLLECT_FIELDS],
])

/** Returns why a resource or template is incomplete; undefined if it is complete. */
export function incompleteOf(type: string, properties: Properties): FieldFault[] | undefined {
  const fields = BUILT_IN_FIELDS.get(type)
  const faults = fields && fieldFaults(fields, properties)
  return faults?.length ? faults : undefined
}

/** Adds the defaults, and gives a complete collect its full name. A second call changes nothing. */
export function withDerived(type: string, properties: Properties): Properties {
  const fields = BUILT_IN_FIELDS.get(type)
  if (!fields) return properties
  const derived = { ...properties }
  for (const { name, default: value } of fields) if (value !== undefined) derived[name] ||= value
  if (type === COLLECT && !incompleteOf(type, properties)) derived['name'] = fullName(properties)
  return derived
}

/**
 * Returns a collect's full name, such as `PROC.nginx` or `PORT.web.80`. Agents name measurements
 * after their collect, so the name must include the type.
 */
function fullName({ measurement_type: type = '', name = '', port = '' }: Properties): string {
  if (!NAMED_TYPES.includes(type) || name.startsWith(`${type}.`)) return name
  return [type, name.replaceAll('.', '-'), ...(type === 'PORT' ? [port] : [])].join('.')
}
