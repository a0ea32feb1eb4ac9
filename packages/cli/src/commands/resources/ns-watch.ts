/**
 * `rollcall ns watch`: prints a namespace and all its descendants, then each change, until interrupted.
 *
 * @module
 */

import type { Command } from 'commander'
import type { NamespaceChange, NamespaceWatchEvent } from '@rollcall/client'
import { KIND_WORDS, present, type Namespace, type Resource } from '@rollcall/protocol'
import { setAction, type Call } from '../../action.ts'
import type { CommandContext } from '../../context.ts'
import { pathOf, pathText } from '../../options/namespace-path.ts'
import { numberOption } from '../../options/numbers.ts'
import { contentText } from '../../options/properties.ts'

interface Flags {
  readonly from?: number
}

export function addNsWatch(ns: Command, context: CommandContext): void {
  const command = ns
    .command('watch')
    .description('print a namespace and all its descendants, then each change, until interrupted')
    .argument('[path]', 'such as shop/db; default: the root', '/')
    .addOption(numberOption('--from <REVISION>', 'only changes after this revision'))
  setAction(command, context, async ({ client, flags, print }: Call<Flags>, path: string) => {
    using lifetime = context.openLifetime()
    const { from } = flags
    const query = { path: pathOf(path), ...present({ from }), signal: lifetime.signal }
    for await (const event of client.namespaces.watch(query)) {
      print(event, () => eventLines(event))
    }
  })
}

/** The first character of a line: `=` existing, `+` new or changed, `>` moved, `-` deleted. */
function eventLines(event: NamespaceWatchEvent): readonly string[] {
  if (event.kind === 'resync') return [`* starting over (${event.reason})`]
  if (event.kind === 'change') return event.changes.flatMap(changeLines)
  const { namespaces, resources, templates, more, revision } = event
  return [
    ...namespaces.map((namespace) => `= ${namespaceText(namespace)}`),
    ...resources.map((row) => `= ${rowText(row)}`),
    ...templates.map((row) => `= ${rowText(row)} (template)`),
    ...(more ? [] : [`* all at revision ${revision}`]),
  ]
}

function changeLines(change: NamespaceChange): readonly string[] {
  const { path } = change
  if ('namespace' in change) {
    const now = namespaceText(change.namespace)
    return [change.kind === 'moved' ? `> ${pathText(path)} is ${now}` : `+ ${now}`]
  }
  if (change.kind === 'deleted') return [`- ${pathText(path)}`]
  const { kind, type, upserted, removed } = change
  const suffix = kind === 'templates' ? ' (template)' : ''
  return [
    ...upserted.map((row) => `+ ${rowText(row)}${suffix}`),
    ...removed.map((id) => `- ${pathText(path)} ${type} ${id}${suffix}`),
  ]
}

function namespaceText({ path, kind, match }: Namespace): string {
  return `${pathText(path)} ${KIND_WORDS[kind]}${match === null ? '' : ` match ${match}`}`
}

function rowText(resource: Resource): string {
  return `${pathText(resource.ns)} ${resource.type} ${resource.id} ${contentText(resource)}`
}
