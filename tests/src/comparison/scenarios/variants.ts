/**
 * Derives from a valid call the calls in which one parameter is missing or wrong.
 *
 * @module
 */

import type { RouteCall } from '../../../../packages/server/src/testing/routes/every-route.ts'
import { isList, isObject, type Json } from '../judge/answer.ts'

export type Example = Pick<RouteCall, 'name'> & Partial<RouteCall>

export interface Variant {
  readonly what: string
  /** The parts that replace those of the valid call. */
  readonly change: Partial<Example>
}

const WRONG_TEXTS = ['', '-1', 'no such*value']

/** `optional` names the query parameters that the route declares. */
export function variantsOf(example: Example, optional: readonly string[] = []): Variant[] {
  if (example.name.startsWith('GRPC ')) return fieldChanges(example)
  return [
    ...pathVariants(example),
    ...queryVariants(example, optional),
    ...headerVariants(example),
    ...bodyVariants(example),
  ]
}

function pathVariants({ name, path }: Example): Variant[] {
  return [...name.matchAll(/\{(\w+)\}/g)].flatMap(([, parameter = '']) =>
    ['unknown', ...WRONG_TEXTS].map((value) => ({
      what: `path ${parameter}=${value}`,
      change: { path: { ...path, [parameter]: encodeURIComponent(value) } },
    })),
  )
}

function queryVariants({ query }: Example, optional: readonly string[]): Variant[] {
  const given = new URLSearchParams(query)
  const withValue = (name: string, value: string | undefined): Variant => {
    const changed = new URLSearchParams(given)
    if (value === undefined) changed.delete(name)
    else changed.set(name, value)
    const what = value === undefined ? `query without ${name}` : `query ${name}=${value}`
    return { what, change: { query: changed.toString() } }
  }
  const present = [...new Set(given.keys())]
  const absent = optional.filter((name) => !given.has(name))
  return [
    ...present.flatMap((name) => [undefined, ...WRONG_TEXTS].map((text) => withValue(name, text))),
    ...absent.flatMap((name) => ['1', 'no such*value'].map((text) => withValue(name, text))),
    withValue('unknown', '1'),
  ]
}

function headerVariants({ headers = {} }: Example): Variant[] {
  return Object.keys(headers).flatMap((name) => {
    const { [name]: _, ...others } = headers
    return [
      { what: `without the header ${name}`, change: { headers: others } },
      { what: `header ${name}=wrong`, change: { headers: { ...others, [name]: 'wrong' } } },
    ]
  })
}

function bodyVariants(example: Example): Variant[] {
  if (example.body === undefined) return []
  return [
    { what: 'without a body', change: { body: undefined } },
    { what: 'truncated body', change: { body: '{"a":' } },
    ...fieldChanges(example),
  ]
}

function fieldChanges({ body }: Example): Variant[] {
  const changed = fieldVariants('body', body as Json)
  return changed.map(({ what, value }) => ({ what, change: { body: value } }))
}

interface ChangedValue {
  readonly what: string
  readonly value: Json
}

/** Returns copies of a value with one change in a field, at any depth. */
function fieldVariants(place: string, value: Json): ChangedValue[] {
  if (isList(value)) {
    const [first, ...rest] = value
    if (first === undefined) return []
    return replacementsOf(`${place}[0]`, first).map((changed) => ({
      what: changed.what,
      value: [changed.value, ...rest],
    }))
  }
  if (!isObject(value)) return []
  return Object.entries(value).flatMap(([field, inner]) => {
    const { [field]: _, ...others } = value
    const replaced = replacementsOf(`${place}.${field}`, inner).map((changed) => ({
      what: changed.what,
      value: { ...value, [field]: changed.value },
    }))
    return [{ what: `without ${place}.${field}`, value: others }, ...replaced]
  })
}

function replacementsOf(place: string, value: Json): ChangedValue[] {
  const wrong = [null, -1, typeof value === 'string' ? '' : 'wrong']
  return [
    ...wrong.map((other) => ({ what: `${place}=${JSON.stringify(other)}`, value: other })),
    ...fieldVariants(place, value),
  ]
}
