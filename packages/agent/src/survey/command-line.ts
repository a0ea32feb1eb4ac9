/**
 * Formats a command line for the registry: one short line, with secrets masked.
 *
 * Every reader of the registry can see this line, whereas on the machine it may be visible only to
 * its owner and to root. Arguments are therefore published only on request. Masking recognises
 * secrets by their form, and errs on the side of masking too much. It cannot recognise a secret
 * that looks like any other argument. A program should read such a secret from a file or from its
 * environment, which the agent never reads.
 *
 * @module
 */

import { cutToBytes, oneLine } from '../plain-text.ts'

/** Long enough for a path and some options; far below the limit for all metadata. */
export const COMMAND_MAX_BYTES = 512

// Arguments are truncated to this length. They can be megabytes long, and no secret is this long.
const ARGUMENT_MAX_LENGTH = 16_384

const MASK = '***'

// Building blocks of the patterns for secret names. All repetitions are bounded, so that matching
// takes linear time for any argument.
const PART = '[\\w.-]{0,64}'
const SECRET = '(?:token|secret|pass|pwd|key|credential|auth)'
const VALUE = `(?:"[^"]*"|'[^']*'|[^\\s&;,"'}]+)`

/** An option with its value in the next argument: `--token X`, `-passwd X`, `-pw X`. */
const OPTION = new RegExp(`^-{1,2}(?:${PART}${SECRET}${PART}|pw)$`, 'i')

/** A name with its value in one argument: `--token=X`, `API_KEY=X`, `/password:X`, a header. */
const PAIR = new RegExp(`^([-/]{0,2}${PART}${SECRET}${PART}\\s?[=:])[^]+$`, 'i')

/**
 * A name and its value inside a longer argument: a query, JSON, a connection string or a script.
 */
const PAIR_WITHIN = new RegExp(`(${SECRET}${PART}["']?\\s?[=:]\\s?)${VALUE}`, 'gi')
const OPTION_WITHIN = new RegExp(`(\\s-{1,2}${PART}${SECRET}${PART}\\s)(?!--)${VALUE}`, 'gi')
const BEARER_WITHIN = /\b(bearer|basic)\s\S+/gi

/** One-letter options that take a secret, for servers and other common programs. */
const SHORT_OPTIONS: readonly (readonly [program: RegExp, option: string])[] = [
  [/^(mysql|mariadb)/, '-p'],
  [/^sshpass$/, '-p'],
  [/^redis-/, '-a'],
  [/^ss-?(local|server|manager|redir|tunnel)$/, '-k'],
  [/^(ttyd|gotty)$/, '-c'],
  [/^microsocks$/, '-P'],
  [/^frp[cs]$/, '-t'],
  [/^curl$/, '-u'],
]

/** Joins arguments into one line of at most 512 bytes, and masks secrets. */
export function commandText(args: readonly string[]): string {
  return cutToBytes(oneLine(maskArguments(args).join(' ')), COMMAND_MAX_BYTES)
}

function maskArguments(args: readonly string[]): string[] {
  const program = args[0]?.split('/').at(-1) ?? ''
  const short = SHORT_OPTIONS.find(([name]) => name.test(program))?.[1]
  const masked: string[] = []
  let freeBytes = COMMAND_MAX_BYTES
  let isValue = false
  for (const argument of args) {
    const shown: string =
      isValue && !argument.startsWith('--') ? MASK : maskArgument(argument, short)
    isValue = shown !== MASK && (argument === short || OPTION.test(argument))
    masked.push(shown)
    freeBytes -= shown.length + 1
    if (freeBytes < 0) break
  }
  return masked
}

function maskArgument(argument: string, short: string | undefined): string {
  if (short !== undefined && argument.startsWith(short) && argument !== short) return short + MASK
  const text = argument.slice(0, ARGUMENT_MAX_LENGTH)
  if (PAIR.test(text)) return text.replace(PAIR, `$1${MASK}`)
  return text
    .replaceAll(BEARER_WITHIN, `$1 ${MASK}`)
    .replaceAll(PAIR_WITHIN, `$1${MASK}`)
    .replaceAll(OPTION_WITHIN, `$1${MASK}`)
    .replaceAll(/\S+/g, maskUser)
}

/**
 * Masks user and password in `scheme://user:password@host` and `user:password@host`. Masks up to the
 * last `@`, since passwords may contain slashes and at signs that are not escaped.
 */
function maskUser(word: string): string {
  const end = word.lastIndexOf('@')
  const scheme = word.indexOf('://')
  if (scheme >= 0 && scheme < end) return word.slice(0, scheme + 3) + MASK + word.slice(end)
  const colon = word.indexOf(':')
  if (colon < 0 || colon > end) return word
  const user =
    word
      .slice(0, colon)
      .split(/[/=,"']/)
      .at(-1) ?? ''
  return word.slice(0, colon - user.length) + MASK + word.slice(end)
}
