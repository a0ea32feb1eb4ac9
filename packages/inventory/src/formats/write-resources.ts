/**
 * Writes resources as a file from which `readRows` gets the same ids, namespaces and properties.
 *
 * @module
 */

import type { Resource } from '@rollcall/protocol'
import { FORMATS } from '../row.ts'
import { cellOf, joinCells } from './cells.ts'
import { headerOf } from './columns.ts'
import { writeAnsible } from './write-ansible.ts'
import { yamlText } from './yaml-text.ts'

const EXPORT_FORMATS = [...FORMATS, 'ansible'] as const
export type ExportFormat = (typeof EXPORT_FORMATS)[number]

export interface WriteResourcesOptions {
  readonly format: ExportFormat
  /** The property that comes first in a table, and that names the host in an Ansible inventory. */
  readonly primaryKey?: string | null | undefined
}

/**
 * Returns the text of the export. It omits revisions, so that two exports differ only where the
 * resources differ.
 */
export function writeResources(
  resources: readonly Resource[],
  { format, primaryKey }: WriteResourcesOptions,
): string {
  if (format === 'ansible') return writeAnsible(resources, primaryKey ?? 'hostname')
  if (format === 'csv' || format === 'tsv') {
    return joinCells(tableOf(resources, primaryKey), format === 'csv' ? ',' : '\t')
  }
  if (format === 'jsonl') return resources.map((resource) => `${jsonOf(resource)}\n`).join('')
  if (resources.length === 0) return '[]\n'
  if (format === 'yaml') return resources.map(yamlOf).join('')
  return `[\n  ${resources.map(jsonOf).join(',\n  ')}\n]\n`
}

function tableOf(
  resources: readonly Resource[],
  primaryKey: string | null | undefined,
): string[][] {
  const used = new Set(resources.flatMap(({ properties }) => Object.keys(properties)))
  const names = [...new Set([...(primaryKey ? [primaryKey] : []), ...[...used].sort()])]
  const rows = resources.map(({ id, ns, properties }) => [
    cellOf(id),
    cellOf(ns),
    ...names.map((name) => (Object.hasOwn(properties, name) ? cellOf(properties[name] ?? '') : '')),
  ])
  return [['id', 'ns', ...names.map((name) => cellOf(headerOf(name)))], ...rows]
}

function jsonOf({ id, ns, properties }: Resource): string {
  return JSON.stringify({ id, ns, properties })
}

function yamlOf({ id, ns, properties }: Resource): string {
  const lines = Object.entries(properties).map(
    ([name, value]) => `    ${yamlText(name)}: ${yamlText(value)}\n`,
  )
  return `- id: ${yamlText(id)}\n  ns: ${yamlText(ns)}\n  properties:\n${lines.join('')}`
}
