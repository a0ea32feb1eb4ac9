/**
 * Finds the ISO 8601 timestamps in a sentence from the node, so that pages can show them in a
 * readable form.
 *
 * @module
 */

/** "was cancelled at TIME" must become "was cancelled 3 min ago", so the match includes "at". */
const TIME = /(?:\bat )?(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?Z)/g
/** The clock of the browser may be behind that of the node. */
const SKEW_MAX_MS = 60_000

/** Returns the sentence in parts. A number is a time in the past, in epoch milliseconds. */
export function partsOf(sentence: string, nowMs: number): (string | number)[] {
  const parts: (string | number)[] = []
  let next = 0
  for (const { 0: match, 1: text = '', index } of sentence.matchAll(TIME)) {
    const atMs = Date.parse(text)
    if (Number.isNaN(atMs)) continue
    const isPast = atMs <= nowMs + SKEW_MAX_MS
    const time = isPast ? atMs : match.replace(text, new Date(atMs).toLocaleString())
    parts.push(sentence.slice(next, index), time)
    next = index + match.length
  }
  return [...parts, sentence.slice(next)]
}
