/**
 * Estimates the size of a compiled pattern from its text. The compiler copies counted repetitions,
 * so a short text may become a million instructions, and the estimate avoids that cost.
 *
 * The estimate may be too high, never too low. It does not check the syntax.
 *
 * @module
 */

/** The instructions that every compiled program has. */
const FRAME = 4
/** The instructions for a group, a branch of an alternation, or a star. */
const STEP = 2
const REPETITION = /\{(\d{1,4})(?:,(\d{0,4}))?\}/y
const QUOTED = /\\Q[^]*?(?:\\E|$)/y
const ESCAPED = /\\(?:[pPx]\{[^}]*\}|[^]|$)/uy
/**
 * A character class. A `]` right after the opening bracket does not close it, nor do the brackets
 * of a named class such as `[:alpha:]`.
 */
const CHARACTER_CLASS = /\[\^?\]?(?:\[:\^?\w+:\]|\\[^]|[^\]\\])*(?:\]|$)/uy
const ANY = /[^]/uy

/** Returns an upper bound for the number of instructions. */
export function weighPattern(text: string): number {
  /** The weight before each open group. */
  const outer: number[] = []
  let sum = 0
  let last = 0
  const add = (weight: number) => {
    sum += last
    last = weight
  }
  for (let at = 0; at < text.length;) {
    const token = tokenAt(text, at)
    at += token.length
    const [first] = token
    if (first === '(' && token.length === 1) {
      outer.push(sum + last)
      sum = 0
      last = 0
    } else if (first === ')') {
      const inner = sum + last + STEP
      sum = outer.pop() ?? 0
      last = inner
    } else if (token === '|') add(STEP)
    else if (token === '*' || token === '+' || token === '?') last += STEP
    else if (first === '{' && token.length > 1) last = repeated(last, token)
    else add(token.startsWith('\\Q') ? token.length : 1)
  }
  return outer.reduce((all, weight) => all + weight, sum + last) + FRAME
}

function tokenAt(text: string, at: number): string {
  const first = text.charAt(at)
  if (first === '\\') return matchAt(QUOTED, text, at) ?? matchAt(ESCAPED, text, at) ?? first
  if (first === '[') return matchAt(CHARACTER_CLASS, text, at) ?? first
  if (first === '{') return matchAt(REPETITION, text, at) ?? first
  return matchAt(ANY, text, at) ?? first
}

function matchAt(expression: RegExp, text: string, at: number): string | undefined {
  expression.lastIndex = at
  return expression.exec(text)?.[0]
}

/**
 * Returns the weight of a counted repetition. Each copy may be optional, and the last copy may
 * repeat.
 */
function repeated(weight: number, token: string): number {
  const [, least = '0', most = least] = token.split(/[{},]/)
  return (weight + STEP) * Math.max(Number(least), Number(most), 1)
}
