/**
 * Generates `messages.ts` from `etcd.proto`. The generator of `proto-loader` would write
 * a file for each message, in which every field is optional.
 *
 * @module
 */

import { readFileSync } from 'node:fs'
import protobuf, { type Enum, type Field, type Type } from 'protobufjs'

const PROTO = new URL('etcd.proto', import.meta.url)
/** Numbers that may use all 64 bits. */
const WIDE = /ID$|^lease$/

const HEAD = `// Generated from etcd.proto by \`npm run docs\`. Do not edit.

/** A 64-bit number in a request. In responses, all 64-bit numbers are strings. */
export type Int64 = number | string`

export function renderEtcdMessages(): string {
  const text = readFileSync(PROTO, 'utf8')
  const { root } = protobuf.parse(text, { keepCase: true, alternateCommentMode: true })
  const parts = (root.resolveAll().lookup('etcdserverpb') as protobuf.Namespace).nestedArray
  const methods = parts.flatMap((part) =>
    part instanceof protobuf.Service ? part.methodsArray : [],
  )
  const requests = new Set(methods.flatMap(({ resolvedRequestType: type }) => type ?? []))
  for (const { fieldsArray } of requests) {
    for (const { resolvedType: type } of fieldsArray)
      if (type instanceof protobuf.Type) requests.add(type)
  }
  const rpcs = methods.map(
    ({ parent, name, requestType, responseType }) =>
      `  readonly '${parent?.name}/${name}': [${requestType}, ${responseType}]`,
  )
  return `${[
    HEAD,
    ...parts.filter((part) => part instanceof protobuf.Enum).map(enumOf),
    ...parts
      .filter((part) => part instanceof protobuf.Type)
      .map((type) => typeOf(type, requests.has(type))),
    `/** The request and the response of each method. */\nexport interface Rpcs {\n${rpcs.join('\n')}\n}`,
    `/** As JSON, so that a bundle needs no file at run time. */\nexport const DESCRIPTOR: string = '${JSON.stringify(root.toJSON())}'`,
  ].join('\n\n')}\n`
}

function enumOf({ name, values }: Enum): string {
  const camel = (word: string) =>
    word.toLowerCase().replaceAll(/_./g, (end) => end.slice(1).toUpperCase())
  const entries = Object.entries(values).map(([key, value]) => `${camel(key)}: ${value}`)
  const constant = name.replaceAll(/\B[A-Z]/g, '_$&').toUpperCase()
  return `export const ${constant} = { ${entries.join(', ')} } as const`
}

function typeOf({ name, comment, fieldsArray }: Type, isRequest: boolean): string {
  const isOptional = (field: Field) =>
    field.options?.['proto3_optional'] === true || field.comment === 'Optional.'
  const choices = isRequest ? fieldsArray.filter((field) => field.partOf && !isOptional(field)) : []
  const lines = fieldsArray
    .filter((field) => !choices.includes(field))
    .map((field) => {
      const optional = field.partOf || isOptional(field) ? '?' : ''
      const note = isOptional(field) ? '' : noteOf(field.comment, '  ')
      return `${note}  readonly ${field.name}${optional}: ${renderFieldType(field, isRequest)}\n`
    })
  const union = choices.map(
    (field) => `  | { readonly ${field.name}: ${renderFieldType(field, true)} }\n`,
  )
  const shapes = [
    lines.length > 0 && `{\n${lines.join('')}}`,
    union.length > 0 && `(\n${union.join('')})`,
  ]
  return `${noteOf(comment, '')}export type ${name} = ${shapes.filter(Boolean).join(' & ') || 'object'}`
}

function renderFieldType(
  { name, type, repeated, resolvedType }: Field,
  isRequest: boolean,
): string {
  const ofRequest = WIDE.test(name) ? 'Int64' : 'number'
  const known: Readonly<Record<string, string>> = {
    int64: isRequest ? ofRequest : 'string',
    uint64: isRequest ? ofRequest : 'string',
    bytes: isRequest && name === 'value' ? 'Uint8Array' : 'Buffer',
    bool: 'boolean',
    Header: 'Header | null',
  }
  const one =
    resolvedType instanceof protobuf.Enum
      ? Object.values(resolvedType.values).join(' | ')
      : (known[type] ?? type)
  return repeated ? `readonly ${one}[]` : one
}

function noteOf(comment: string | null, indent: string): string {
  return comment ? `${indent}/** ${comment} */\n` : ''
}
