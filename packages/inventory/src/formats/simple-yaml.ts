/**
 * Reads the simple items of a YAML list line by line. An item is simple if it has only nested
 * `name: value` lines and lists, and each value fits on its line.
 *
 * This fast path supplements the YAML library. On Node.js 24, 100,000 items of ten lines take 5 s of
 * processor time and 440 MiB of memory, compared with 30 s and 1,430 MiB with the library alone.
 *
 * @module
 */

export interface SimpleItems {
  /** The value of each item of the list; undefined if the item is not simple. */
  readonly values: readonly unknown[]
  /**
   * The text left for the YAML library, with the simple items blanked out. Line numbers are
   * unchanged.
   */
  readonly rest: string
}

type Fields = Record<string, unknown>

const BLANK = /^ *(?:#.*)?$/
/** What may precede the list, besides blank lines: the start of the document, and one name. */
const HEAD = /^(?:--- *\n)?(?:\w+: *\n)?$/
const QUOTED = String.raw`"(?:[^"\\]|\\["\\/bfnrt]|\\u[\da-fA-F]{4})*"`
const PAIR = new RegExp(
  String.raw`^( *)([\p{L}\p{N}_](?:[\p{L}\p{N}_ ./()-]{0,200}[\p{L}\p{N}_.)])?|${QUOTED}):(?: +(.*))?$`,
  'u',
)
const DOUBLE_QUOTED = new RegExp(`^${QUOTED}$`)
const SINGLE_QUOTED = /^'(?:[^']|'')*'$/
const NOT_PLAIN = /^[-?:,[\]{}#&*!|>'"%@`]|: | #|[: ]$/
const NULL = /^(?:|~|null|Null|NULL)$/
const LINE_MAX_LENGTH = 1_000
const SPECIAL = /[\p{Cc}\u2028\u2029\uFEFF]/u

/**
 * Returns undefined unless the text is one block-style list, at the top level or under a single
 * key.
 */
export function readSimpleItems(text: string): SimpleItems | undefined {
  const lines = text.split('\n')
  const first = lines.findIndex((line) => /^ *- /.test(line))
  const dash = /^ *- /.exec(lines[first] ?? '')?.[0]
  if (dash === undefined) return undefined
  const head = lines.slice(0, first).filter((line) => !BLANK.test(line))
  if (!HEAD.test(head.map((line) => `${line}\n`).join(''))) return undefined
  const indent = ' '.repeat(dash.length)
  const starts: number[] = []
  for (let at = first; at < lines.length; at += 1) {
    const line = lines[at] ?? ''
    if (line.startsWith(dash)) starts.push(at)
    else if (!line.startsWith(indent) && !BLANK.test(line)) return undefined
  }
  const values = starts.map((start, at) => {
    const end = starts[at + 1] ?? lines.length
    const item = lines.slice(start, end)
    item[0] = indent + (item[0] ?? '').slice(dash.length)
    const value = fieldsOf(item.filter((line) => !BLANK.test(line)))
    if (value !== undefined) lines.fill('', start, end)[start] = dash
    return value
  })
  return { values, rest: lines.join('\n') }
}

function fieldsOf(lines: readonly string[]): Fields | undefined {
  if (lines.some((line) => line.length > LINE_MAX_LENGTH || SPECIAL.test(line))) return undefined
  const open: { readonly depth: number; readonly fields: Fields }[] = []
  /** The name in the line above, if it has no value and so may have fields below it. */
  let parentName: string | undefined
  for (let at = 0; at < lines.length; at += 1) {
    const pair = PAIR.exec(lines[at] ?? '')
    if (pair === null) return undefined
    const [, { length: depth } = '', written = '', source = ''] = pair
    const above = open.at(-1)
    if (above === undefined || (depth > above.depth && parentName !== undefined)) {
      const fields = {}
      if (above && parentName !== undefined) above.fields[parentName] = fields
      open.push({ depth, fields })
    }
    while (depth < (open.at(-1)?.depth ?? 0)) open.pop()
    const level = open.at(-1)
    const name = written[0] === '"' ? (JSON.parse(written) as string) : written
    const value = scalarOf(source)
    // `in` finds a repeated name, and also `__proto__`.
    if (level?.depth !== depth || value === undefined || name in level.fields) return undefined
    const list = source === '' ? listAt(lines, at + 1, depth) : []
    if (list.includes(undefined)) return undefined
    level.fields[name] = list.length > 0 ? list : value
    parentName = source === '' && list.length === 0 ? name : undefined
    at += list.length
  }
  return open[0]?.fields
}

/** Returns the values of the `- value` lines from `start`, if they are at `depth` or deeper. */
function listAt(lines: readonly string[], start: number, depth: number): unknown[] {
  const dash = /^ *- /.exec(lines[start] ?? '')?.[0]
  if (dash === undefined || dash.length - 2 < depth) return []
  let end = start
  while (lines[end]?.startsWith(dash) === true) end += 1
  return lines.slice(start, end).map((line) => scalarOf(line.slice(dash.length).replace(/^ +/, '')))
}

function scalarOf(source: string): string | null | undefined {
  if (NULL.test(source)) return null
  if (!NOT_PLAIN.test(source)) return source
  if (DOUBLE_QUOTED.test(source)) return JSON.parse(source) as string
  return SINGLE_QUOTED.test(source) ? source.slice(1, -1).replaceAll("''", "'") : undefined
}
