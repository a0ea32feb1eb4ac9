/**
 * Formats numbers, times and commands for display.
 *
 * @module
 */

import { Fragment, type ReactNode } from 'react'
import { SERVER } from '../live/connection.ts'
import { now } from '../live/use-read.ts'
import { withOriginalNames } from '../model/names.ts'
import { partsOf } from '../model/sentence-times.ts'

/** Adds thousands separators. Avoids `Intl`, whose first use delays the first screen. */
export function number(value: number): string {
  return String(value).replaceAll(/\B(?=(\d{3})+$)/g, ',')
}

export function count(value: number, noun: string): string {
  return `${number(value)} ${noun}${value === 1 ? '' : 's'}`
}

/** `a, b, c and 2 more` */
export function some(names: readonly string[], limit = 3): string {
  const shown = names.slice(0, limit).join(', ')
  return names.length > limit ? `${shown} and ${number(names.length - limit)} more` : shown
}

export function span(ms: number): string {
  const seconds = Math.max(0, Math.floor(ms / 1_000))
  if (seconds < 120) return `${seconds} s`
  if (seconds < 7_200) return `${Math.floor(seconds / 60)} min`
  return seconds < 172_800
    ? `${Math.floor(seconds / 3_600)} h`
    : `${Math.floor(seconds / 86_400)} days`
}

export function size(bytes: number): string {
  if (bytes < 1_024) return count(bytes, 'byte')
  return bytes < 2 ** 20
    ? `${(bytes / 1_024).toFixed(1)} KiB`
    : `${(bytes / 2 ** 20).toFixed(1)} MiB`
}

/** `out_of_service` → `out of service` */
export function words(code: string): string {
  return code.replaceAll('_', ' ')
}

/** Quotes a user's text in a sentence, isolated so that its direction cannot reorder the sentence. */
export function quoted(text: string): string {
  return `“\u2068${text}\u2069”`
}

export function Ago({ at }: { readonly at: number }): ReactNode {
  const text = now.useOnly((nowMs) => span(nowMs - at))
  const date = new Date(at)
  return (
    <time dateTime={date.toISOString()} title={date.toString()}>
      {text} ago
    </time>
  )
}

/** Shows a text from the node with its names unescaped and its timestamps in a readable form. */
export function Sentence({ text }: { readonly text: string }): ReactNode {
  return partsOf(text, Date.now()).map((part, at) =>
    typeof part === 'number' ? <Ago key={at} at={part} /> : withOriginalNames(part),
  )
}

/** A command line that is safe to paste, whatever the names contain. */
export function Command({
  verb,
  args = [],
  env,
}: {
  readonly verb: string
  readonly args?: readonly string[]
  readonly env?: string
}): ReactNode {
  const options = [...(env === undefined ? [] : ['--env', env]), '--server', SERVER]
  const all = args.some((arg) => arg.startsWith('-'))
    ? [...options, '--', ...args]
    : [...args, ...options]
  const safe = all.map((arg) =>
    /^[\w./:-]+$/.test(arg) ? arg : `'${arg.replaceAll("'", String.raw`'\''`)}'`,
  )
  return (
    <code className="command">
      rollcall
      {[...verb.split(' '), ...safe].map((word, at) => (
        <Fragment key={at}>
          {' '}
          <span className={word.startsWith('--') ? 'option' : undefined}>{word}</span>
        </Fragment>
      ))}
    </code>
  )
}
