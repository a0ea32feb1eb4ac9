/**
 * `rollcall resource`: lists and changes the resources of namespaces.
 *
 * @module
 */

import type { Command } from 'commander'
import {
  countText,
  faultsText,
  invalidArgument,
  present,
  propertyWarnings,
  RegistryError,
  type Resource,
} from '@rollcall/protocol'
import { openCall, setAction, setRead, type Call, type Read } from '../../action.ts'
import { withClientOptions, type ClientFlags } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { allOf } from '../../io/input-file.ts'
import { tableLines } from '../../io/output.ts'
import { collect } from '../../options/filters.ts'
import { pathOf, pathText } from '../../options/namespace-path.ts'
import { ifRevisionOption } from '../../options/numbers.ts'
import { contentText, propertiesOf } from '../../options/properties.ts'
import { addResourceExport } from './resource-export.ts'
import { addResourceHistory } from './resource-history.ts'
import { addResourceImport } from './resource-import.ts'
import { addDescribe, addTypes } from './resource-types.ts'
import { warnOfSilentMachines } from './silent-machines.ts'

interface PlaceFlags extends ClientFlags {
  readonly ns?: string
  readonly template?: true
}

interface AddFlags extends PlaceFlags {
  readonly id?: string
}

interface SetFlags extends PlaceFlags {
  readonly unset?: readonly string[]
  readonly ifRevision?: number
}

type SetArguments = [type: string, id: string, pairs: readonly string[], flags: SetFlags]

const HEADINGS = ['ID', 'NAMESPACE', 'REVISION', 'PROPERTIES']
const EVERYWHERE = 'the path of a namespace; default: every namespace that contains the resource'

export function addResource(program: Command, context: CommandContext): void {
  const resource = program
    .command('resource')
    .description('manage the resources of namespaces, such as machines and rules')
  addList(resource, context)
  addGet(resource, context)
  addAdd(resource, context)
  addSet(resource, context)
  addDelete(resource, context)
  addTransfer(resource, 'move', context)
  addTransfer(resource, 'copy', context)
  addResourceImport(resource, context)
  addResourceExport(resource, context)
  addResourceHistory(resource, context)
  addTypes(resource, context)
  addDescribe(resource, context)
}

function addList(resource: Command, context: CommandContext): void {
  const command = resource
    .command('list')
    .description('list the resources of a type in a namespace and its descendants')
    .argument('<type>', 'such as machine')
    .option('--ns <PATH>', 'the path of a namespace; default: the root', '/')
    .option(
      '--template',
      'act on the templates that a branch copies to new namespaces, instead of on resources',
    )
  setRead(command, context, async (read: Read<PlaceFlags>, type: string) => {
    const query = { ...resourcePlaceOf(type, read.flags), ...read.freshness }
    const resources = await allOf(read.client.resources.every(query))
    show(resources, read)
    await warnOfSilentMachines(resources, read)
  })
}

function addGet(resource: Command, context: CommandContext): void {
  const command = resource
    .command('get')
    .description('show a resource')
    .argument('<type>')
    .argument('<id>')
    .option('--ns <PATH>', EVERYWHERE)
    .option(
      '--template',
      'act on the templates that a branch copies to new namespaces, instead of on resources',
    )
  setRead(command, context, async (read: Read<PlaceFlags>, type: string, id: string) => {
    const rows = await read.client.resources.rows(atOf(type, id, read.flags), read.freshness)
    if (rows.length === 0) throw resourceNotFound(type, id)
    show(rows, read)
    await warnOfSilentMachines(rows, read)
  })
}

function addAdd(resource: Command, context: CommandContext): void {
  const command = resource
    .command('add')
    .description('add a resource and print its id')
    .argument('<type>')
    .argument('<properties...>', 'properties, each as name=value')
    .requiredOption('--ns <PATH>', 'the path of a leaf')
    .option('--id <ID>', 'default: a generated id')
    .option(
      '--template',
      'act on the templates that a branch copies to new namespaces, instead of on resources',
    )
  withClientOptions(command).action(
    async (type: string, pairs: readonly string[], flags: AddFlags) => {
      const properties = propertiesOf(pairs)
      await using call = await openCall(flags, context)
      const resource = { properties, ...present({ id: flags.id }) }
      const added = await call.client.resources.add(resourcePlaceOf(type, flags), resource)
      for (const warning of propertyWarnings(type, properties)) context.warn(warning)
      if (added.incomplete) {
        context.warn(
          `The ${type} is stored, but not sent to lodastack's services: ${faultsText(added.incomplete)}. "rollcall resource types ${type}" lists its fields.`,
        )
      }
      // Only the id, so that a script can use the output as it is.
      call.print(added, added.id)
    },
  )
}

function addSet(resource: Command, context: CommandContext): void {
  const command = resource
    .command('set')
    .description('change properties of a resource, and keep its other properties')
    .argument('<type>')
    .argument('<id>')
    .argument('[properties...]', 'properties, each as name=value')
    .option('--unset <NAME>', 'remove a property; may be repeated', collect)
    .option('--ns <PATH>', EVERYWHERE)
    .option(
      '--template',
      'act on the templates that a branch copies to new namespaces, instead of on resources',
    )
    .addOption(ifRevisionOption('the resource has this revision'))
  withClientOptions(command).action(async (...[type, id, pairs, flags]: SetArguments) => {
    const { unset = [], ifRevision } = flags
    const removed = Object.fromEntries(unset.map((name) => [name, null]))
    const set = propertiesOf(pairs)
    for (const name of unset.filter((one) => Object.hasOwn(set, one))) {
      context.warn(`--unset ${name} has no effect, since the command also sets ${name}.`)
    }
    const properties = { ...removed, ...set }
    if (Object.keys(properties).length === 0) {
      throw invalidArgument('Give at least one name=value or --unset.')
    }
    await using call = await openCall(flags, context)
    const { resources } = call.client
    const options = present({ ifRevision })
    const rows = await resources.merge(atOf(type, id, flags), properties, options)
    for (const warning of propertyWarnings(type, set)) context.warn(warning)
    show(rows, call)
  })
}

function addDelete(resource: Command, context: CommandContext): void {
  const command = resource
    .command('delete')
    .description('delete a resource')
    .argument('<type>')
    .argument('<id>')
    .option('--ns <PATH>', EVERYWHERE)
    .option(
      '--template',
      'act on the templates that a branch copies to new namespaces, instead of on resources',
    )
  setAction(command, context, async (call: Call<PlaceFlags>, type: string, id: string) => {
    const { resources } = call.client
    const { deleted, revision } = await resources.delete(atOf(type, id, call.flags))
    if (!deleted) throw resourceNotFound(type, id)
    call.print({ deleted: id, revision }, `Deleted ${type} ${id}.`)
  })
}

function resourcePlaceOf(type: string, { ns = '/', template }: PlaceFlags) {
  return { type, ns: pathOf(ns), ...present({ template }) }
}

function atOf(type: string, id: string, { ns, template }: PlaceFlags) {
  return { type, id, ...present({ ns: ns === undefined ? undefined : pathOf(ns), template }) }
}

function show(rows: readonly Resource[], { print, io }: Call): void {
  print({ resources: rows }, () => tableLines(HEADINGS, rows.map(resourceRow), io))
}

function resourceRow(resource: Resource): string[] {
  return [resource.id, pathText(resource.ns), String(resource.revision), contentText(resource)]
}

function resourceNotFound(type: string, id: string): RegistryError {
  const message = `There is no ${type} "${id}".`
  return new RegistryError('resource_not_found', message, { details: { type, id } })
}

interface TransferFlags extends ClientFlags {
  readonly from: string
  readonly to: string
}

const TRANSFERS = {
  move: { description: 'move resources to another namespace; they keep their ids', done: 'Moved' },
  copy: { description: 'copy resources to another namespace, under new ids', done: 'Copied' },
} as const

function addTransfer(
  resource: Command,
  kind: keyof typeof TRANSFERS,
  context: CommandContext,
): void {
  const command = resource
    .command(kind)
    .description(TRANSFERS[kind].description)
    .argument('<type>')
    .argument('<id...>')
    .requiredOption('--from <PATH>', 'the source namespace')
    .requiredOption('--to <PATH>', 'the target namespace')
  setAction(command, context, async (call: Call<TransferFlags>, type: string, ids: string[]) => {
    const transfer = { from: pathOf(call.flags.from), to: pathOf(call.flags.to), ids }
    const answer = await call.client.resources[kind](type, transfer)
    const count = answer.resources.length
    const what = countText(count, 'resource')
    const done = `${TRANSFERS[kind].done} ${what} to ${pathText(transfer.to)}`
    call.print(answer, `${done} at revision ${answer.revision}.`)
  })
}
