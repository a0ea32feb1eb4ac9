/**
 * Reads the values of a JSON object as texts. `JSON.parse` would turn `1.10` into `1.1`, and round
 * ids and times beyond 2^53.
 *
 * @module
 */

const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\],:]|[^\s"{}[\],:]+/g

/** Yields each name of a valid JSON object, with the JSON of its value without white space. */
export function* membersOf(json: string): Iterable<readonly [string, string]> {
  let name: string | undefined
  for (const part of partsOf(json)) {
    if (name === undefined) name = unquoted(part)
    else {
      yield [name, part]
      name = undefined
    }
  }
}

/** Returns the JSON of the items of a list, or else of the value itself. Omits `null`. */
export function jsonItemsOf(json: string): readonly string[] {
  return (json.startsWith('[') ? [...partsOf(json)] : [json]).filter((item) => item !== 'null')
}

/**
 * Returns the content of a JSON string, an empty string for `null`, and any other value as it is
 * written.
 */
export function unquoted(json: string): string {
  if (json === 'null') return ''
  return json.startsWith('"') ? (JSON.parse(json) as string) : json
}

/** Yields the names and values directly inside of an object or a list. */
function* partsOf(json: string): Iterable<string> {
  let depth = 0
  let part = ''
  for (const [token] of json.matchAll(TOKEN)) {
    if (token === '}' || token === ']') depth -= 1
    if (depth > 1 || (depth === 1 && token !== ',' && token !== ':')) part += token
    else if (part !== '') {
      yield part
      part = ''
    }
    if (token === '{' || token === '[') depth += 1
  }
}
