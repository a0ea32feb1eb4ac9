/**
 * Translates ECMAScript regular expressions, which JSON Schema uses, to RE2 syntax. It changes only
 * syntax that RE2 rejects, so a valid RE2 pattern keeps its meaning.
 *
 * @module
 */

const ESCAPE =
  /\\(?:u[dD][89abAB][\da-fA-F]{2}\\u[dD][c-fC-F][\da-fA-F]{2}|u[\da-fA-F]{4}|u\{[\da-fA-F]+\}|c[a-zA-Z]|[pP]\{[\w=]+\}|[^])/g
const QUOTED = /\\Q[^]*?(?:\\E|$)/
/** A character class as RE2 parses it: a `]` right after the opening bracket is a literal. */
const CLASS = /\[(?:\^[^\\]|\^\\[^]|[^^\\]|\\[^])(?:\\[^]|[^\]\\])*\]/
const ANY_CHARACTER = /\[\^\]/
const NAMED_GROUP = /\(\?<[\p{ID_Start}$_][\p{ID_Continue}$]*>/u
const PART = new RegExp(
  [QUOTED, CLASS, ANY_CHARACTER, NAMED_GROUP, ESCAPE].map(({ source }) => source).join('|'),
  'gu',
)

/** The long names of the general categories. */
const CATEGORIES: ReadonlyMap<string, string> = new Map(
  `Letter=L Uppercase_Letter=Lu Lowercase_Letter=Ll Titlecase_Letter=Lt Modifier_Letter=Lm
  Other_Letter=Lo Mark=M Nonspacing_Mark=Mn Spacing_Mark=Mc Enclosing_Mark=Me Number=N
  Decimal_Number=Nd digit=Nd Letter_Number=Nl Other_Number=No Punctuation=P punct=P
  Connector_Punctuation=Pc Dash_Punctuation=Pd Open_Punctuation=Ps Close_Punctuation=Pe
  Initial_Punctuation=Pi Final_Punctuation=Pf Other_Punctuation=Po Symbol=S Math_Symbol=Sm
  Currency_Symbol=Sc Modifier_Symbol=Sk Other_Symbol=So Separator=Z Space_Separator=Zs
  Line_Separator=Zl Paragraph_Separator=Zp Other=C Control=Cc Format=Cf Private_Use=Co`
    .split(/\s+/)
    .map((pair) => pair.split('=') as [string, string]),
)

export function inRe2Spelling(pattern: string): string {
  return pattern.replaceAll(PART, (part) => {
    if (part === '[^]') return String.raw`[\s\S]`
    // Nothing refers to a group by its name, and RE2 allows fewer names.
    if (part.startsWith('(')) return '('
    if (!part.startsWith('[')) return escapeOf(part)
    return part.replaceAll(ESCAPE, (one) => (one === '\\b' ? codeOf(8) : escapeOf(one)))
  })
}

function escapeOf(escape: string): string {
  const kind = escape.charAt(1)
  const rest = escape.slice(2)
  if (rest === '') return escape
  if (kind === 'c') return codeOf(rest.charCodeAt(0) % 32)
  if (kind === 'p' || kind === 'P') {
    const name = rest.slice(1, -1).replace(/^(?:Script|sc|General_Category|gc)=/, '')
    return `\\${kind}{${CATEGORIES.get(name) ?? name}}`
  }
  if (kind !== 'u') return escape
  if (rest.startsWith('{')) return `\\x${rest}`
  const units = rest.split('\\u').map((digits) => Number.parseInt(digits, 16))
  return codeOf(String.fromCharCode(...units).codePointAt(0) ?? 0)
}

function codeOf(codePoint: number): string {
  return `\\x{${codePoint.toString(16)}}`
}
