/**
 * Writes resources as an Ansible inventory in YAML. Namespaces become groups, and resources become
 * hosts.
 *
 * @module
 */

import type { Resource } from '@rollcall/protocol'
import { yamlText } from './yaml-text.ts'

interface Group {
  readonly children: Map<string, Group>
  readonly resources: Resource[]
}

/** Maps each original name to a valid name. Different originals never get the same name. */
type Namer = (original: string) => string

/**
 * Variables that control Ansible, and the keywords that it warns about. Machines report their own
 * properties, so a property must not choose how Ansible connects or which program it runs.
 */
const RESERVED_VARIABLE = new RegExp(
  `^(?:\\d|_|ansible_|inventory_|rollcall_|(?:${[
    'action|always|any_errors_fatal|args|async|async_val|become|become_(?:exe|flags|method|user)',
    'block|changed_when|check_mode|collections|connection|debugger|delay|delegate_facts',
    'delegate_to|diff|environment|fact_path|failed_when|force_handlers|gather_facts|gather_subset',
    'gather_timeout|group_names|groups|handlers|hosts|hostvars|ignore_errors|ignore_unreachable',
    'item|local_action|lookup|loop|loop_control|loop_with|max_fail_percentage|module_defaults|name',
    'no_log|notify|now|omit|order|play_hosts|playbook_dir|poll|port|post_tasks|pre_tasks|q|query',
    'range|register|remote_user|rescue|retries|role|role_names?|role_path|roles|run_once|serial',
    'strategy|tags|tasks|throttle|timeout|until|vars|vars_files|vars_prompt|when',
  ].join('|')})$)`,
)
const TEMPLATE = /\{[{%#]|^#jinja2:/
/** The variable with the properties whose names Ansible does not allow, under these names. */
export const ORIGINAL_NAMES = 'rollcall_properties'

export function writeAnsible(resources: readonly Resource[], hostProperty: string): string {
  const hostOf = ({ id, properties }: Resource): string => properties[hostProperty] ?? id
  // Ansible reads brackets in a host name as a range, and a colon as a port.
  const hostName = namer(resources.map(hostOf), (host) =>
    host.replaceAll(/[^\p{L}\p{N}._-]|^-/gu, '_'),
  )
  const variableName = namer(
    resources.flatMap(({ properties }) => Object.keys(properties)),
    variableOf,
  )
  const root: Group = { children: new Map(), resources: [] }
  const paths: string[] = []
  for (const resource of resources) groupAt(root, resource.ns, paths).resources.push(resource)
  const groupName = namer(paths, groupOf)
  const lines: string[] = []
  const write = (name: string, group: Group, indent: string): void => {
    lines.push(`${indent}${yamlText(name)}:`)
    if (group.resources.length > 0) lines.push(`${indent}  hosts:`)
    for (const resource of group.resources) {
      lines.push(`${indent}    ${yamlText(hostName(hostOf(resource)))}:`)
      for (const pair of variablesOf(resource, variableName))
        lines.push(`${indent}      ${pairText(pair)}`)
      const renamed = Object.entries(resource.properties).filter(
        ([property]) => ![property, `rollcall_${property}`].includes(variableName(property)),
      )
      if (renamed.length > 0) lines.push(`${indent}      ${ORIGINAL_NAMES}:`)
      for (const pair of renamed) lines.push(`${indent}        ${pairText(pair)}`)
    }
    if (group.children.size > 0) lines.push(`${indent}  children:`)
    for (const [path, child] of group.children) write(groupName(path), child, `${indent}    `)
  }
  write('all', root, '')
  return resources.length === 0 ? 'all: {}\n' : `${lines.join('\n')}\n`
}

function pairText([name, value]: readonly [string, string]): string {
  return `${yamlText(name)}: ${TEMPLATE.test(value) ? '!unsafe ' : ''}${yamlText(value)}`
}

/** Creates the missing groups, and adds their paths to `paths`. */
function groupAt(root: Group, ns: string, paths: string[]): Group {
  let group = root
  let path = ''
  for (const step of ns === '' ? [] : ns.split('/')) {
    path = path === '' ? step : `${path}/${step}`
    const child = group.children.get(path) ?? { children: new Map(), resources: [] }
    if (!group.children.has(path)) paths.push(path)
    group.children.set(path, child)
    group = child
  }
  return group
}

function variablesOf({ properties }: Resource, variableName: Namer): (readonly [string, string])[] {
  // `ip` may be a list, and an address may have a CIDR prefix length.
  const address = /^\s*([\w.:%][\w.:%-]*)(?:[\s,;/]|$)/.exec(properties['ip'] ?? '')?.[1]
  return [
    ...(address === undefined ? [] : [['ansible_host', address] as const]),
    ...Object.entries(properties).map(([name, value]) => [variableName(name), value] as const),
  ]
}

export function variableOf(property: string): string {
  const name = property.replaceAll(/\W/g, '_')
  return RESERVED_VARIABLE.test(name) ? `rollcall_${name}` : name
}

/**
 * Returns the group name for a namespace. Path segments are joined with two underscores, so that
 * `a-b` and `a/b` become different groups.
 */
function groupOf(path: string): string {
  const name = path.replaceAll('/', '__').replaceAll(/[-\p{M}]/gu, '_')
  return /^(?:\p{Nd}|all$|ungrouped$)/u.test(name) ? `_${name}` : name
}

/**
 * Valid names stay unchanged. Other names are made valid, and get a number if that name is taken.
 */
function namer(originals: readonly string[], valid: (original: string) => string): Namer {
  const distinct = [...new Set(originals)]
  const taken = new Set(distinct.filter((original) => valid(original) === original))
  const changed = new Map<string, string>()
  const counts = new Map<string, number>()
  for (const original of distinct.filter((one) => !taken.has(one)).sort()) {
    const base = valid(original)
    let name = base
    let count = counts.get(base) ?? 1
    while (taken.has(name)) name = `${base}_${++count}`
    counts.set(base, count)
    taken.add(name)
    changed.set(original, name)
  }
  return (original) => changed.get(original) ?? original
}
