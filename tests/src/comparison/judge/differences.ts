/**
 * Finds the places at which the answers of two versions differ.
 *
 * @module
 */

import { isList, isObject, type Answer, type Json, type JsonObject } from './answer.ts'

export interface Difference {
  /** The scenario and the call, such as `eureka: GET /eureka/apps`. */
  readonly call: string
  /** `status`, or a path such as `headers.etag` or `body.instances[0].weight`. */
  readonly place: string
  /** Undefined if this version has no value at the place. */
  readonly old: Json | undefined
  readonly new: Json | undefined
}

/** The answers of one version, by call. */
export type Transcript = ReadonlyMap<string, Answer>

type Change = Omit<Difference, 'call'>

/** The maps and lists that contain users' own data. An entry in them is not a field of the API. */
const USER_DATA =
  /\.(?:metadata|(?:Service|Node)?Meta|properties|labels|tags|(?:Service)?Tags)(?:$|[.[])/

/** Whether a place is in users' own data, such as metadata or tags. */
export function isInUserData(place: string): boolean {
  return USER_DATA.test(place)
}

/** Returns every difference except new headers, and new fields outside of users' own data. */
export function differencesOf(old: Transcript, current: Transcript): Difference[] {
  const calls = new Set([...old.keys(), ...current.keys()])
  return [...calls].flatMap((call) =>
    compareAnswers(old.get(call), current.get(call)).map((change) => ({ call, ...change })),
  )
}

/** With another status, the headers and the body differ too, so only the status is reported. */
function compareAnswers(old: Answer | undefined, current: Answer | undefined): Change[] {
  if (!old || !current || old.status !== current.status) {
    return [{ place: 'status', old: old?.status, new: current?.status }]
  }
  return [
    ...compareValues('headers', old.headers, current.headers),
    ...compareValues('body', old.body, current.body),
  ]
}

function compareValues(place: string, old: Json | undefined, current: Json | undefined): Change[] {
  if (isObject(old) && isObject(current)) return compareObjects(place, old, current)
  if (isList(old) && isList(current) && old.length === current.length) {
    return old.flatMap((item, index) => compareValues(`${place}[${index}]`, item, current[index]))
  }
  return old === current ? [] : [{ place, old, new: current }]
}

function compareObjects(place: string, old: JsonObject, current: JsonObject): Change[] {
  const fields = Object.keys({ ...old, ...current }).filter(
    (field) => Object.hasOwn(old, field) || isInUserData(`${place}.${field}`),
  )
  return fields.flatMap((field) => compareValues(`${place}.${field}`, old[field], current[field]))
}
