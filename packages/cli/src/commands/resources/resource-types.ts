/**
 * `rollcall resource types` and `describe`: show and set the requirements of resource types.
 *
 * @module
 */

import type { Command } from 'commander'
import {
  decodeText,
  invalidArgument,
  parseJsonText,
  present,
  RegistryError,
  type ResourceField,
  type ResourceType,
  type TypeBody,
} from '@rollcall/protocol'
import { readInputFile } from '@rollcall/runtime/user-files'
import { openCall, setAction, type Call } from '../../action.ts'
import { withClientOptions, type ClientFlags } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { allOf } from '../../io/input-file.ts'
import { tableLines } from '../../io/output.ts'
import { propertiesText } from '../../options/properties.ts'
import { schemaWarnings } from './schema-warnings.ts'

interface DescribeFlags extends ClientFlags {
  readonly primaryKey?: string
  readonly schema?: string
  readonly forget?: true
}

const HEADINGS = ['TYPE', 'PRIMARY KEY', 'SCHEMA', 'REVISION']
const FIELD_HEADINGS = ['FIELD', 'REQUIRED', 'VALUE', 'DESCRIPTION']
const SCHEMA_MAX_BYTES = 1_024 * 1_024

export function addTypes(resource: Command, context: CommandContext): void {
  const command = resource
    .command('types')
    .description('list the types that have a description, including the built-in ones')
    .argument('[type]', 'show only this type, with its fields')
  setAction(command, context, async ({ client, print, io }: Call, type: string | undefined) => {
    const all = await allOf(client.types.every())
    const types = all.filter((each) => type === undefined || each.type === type)
    if (type !== undefined && types.length === 0) throw typeNotFound(type)
    const fields = type === undefined ? undefined : types[0]?.fields
    const lines = [
      ...tableLines(HEADINGS, types.map(typeRow), io),
      ...(fields ? ['', ...tableLines(FIELD_HEADINGS, fields.map(fieldRow), io)] : []),
    ]
    print({ types }, () => lines)
  })
}

export function addDescribe(resource: Command, context: CommandContext): void {
  const command = resource
    .command('describe')
    .description(
      'set the requirements for resources of a type; omitting an option removes that requirement',
    )
    .argument('<type>')
    .option('--primary-key <PROPERTY>', 'a property that is unique in a namespace')
    .option('--schema <FILE>', 'a file with a JSON Schema for the properties')
    .option('--forget', 'remove the description; the resources stay')
  withClientOptions(command).action(async (type: string, flags: DescribeFlags) => {
    const { primaryKey, schema, forget } = flags
    if (forget === true && (primaryKey ?? schema) !== undefined) {
      throw invalidArgument('--forget cannot be combined with --primary-key or --schema.')
    }
    const description = {
      ...present({ primaryKey }),
      ...(schema === undefined ? {} : { schema: await readSchema(schema) }),
    }
    await using call = await openCall(flags, context)
    const { types } = call.client
    if (forget === true) {
      const answer = await types.delete(type)
      if (!answer.deleted) throw typeNotFound(type)
      call.print(answer, `Removed the description of type ${type}.`)
      return
    }
    const { created, described } = await types.put(type, description)
    for (const warning of schemaWarnings(description.schema ?? {})) call.warn(warning)
    const done = `${created ? 'Described' : 'Changed'} ${type} at revision ${described.revision}.`
    call.print(described, done)
  })
}

async function readSchema(file: string): Promise<NonNullable<TypeBody['schema']>> {
  const name = `The file "${file}"`
  const text = decodeText(await readInputFile(file, SCHEMA_MAX_BYTES), { name })
  return parseJsonText(text, name) as NonNullable<TypeBody['schema']>
}

function typeNotFound(type: string): RegistryError {
  const message = `The type "${type}" has no description.`
  return new RegistryError('resource_not_found', message, { details: { type } })
}

function typeRow({ type, primaryKey, schema, revision }: ResourceType): string[] {
  return [type, primaryKey ?? '-', schema === null ? '-' : 'yes', String(revision)]
}

function fieldRow(field: ResourceField): string[] {
  return [field.name, requiredText(field), valuesText(field), field.description]
}

function requiredText({ required, requiredIf, requiredUnless }: ResourceField): string {
  if (requiredIf) return `if ${propertiesText(requiredIf)}`
  if (requiredUnless) return `unless ${propertiesText(requiredUnless)}`
  return required === true ? 'yes' : 'no'
}

function valuesText({ choices, default: value, example }: ResourceField): string {
  if (choices) return choices.join(', ')
  if (value !== undefined) return `default: ${value}`
  return example === undefined ? '-' : `such as ${example}`
}
