import {
  countText,
  doubtText,
  keyDoubt,
  keyFormatOf,
  lookAlikeWarning,
  type Value,
} from '@rollcall/protocol'

interface WrittenKey {
  readonly key: string
  readonly value: Value
  readonly flags?: string | undefined
}

const WARNINGS_SHOWN = 10

/** Returns warnings about pasted whitespace in the names of keys, and look-alikes in their values. */
export function keyWarnings(keys: readonly WrittenKey[]): string[] {
  const all = keys.flatMap((one) => [...nameWarnings(one), ...valueWarnings(one)])
  const more = all.length - WARNINGS_SHOWN
  return more > 0
    ? [...all.slice(0, WARNINGS_SHOWN), `And ${countText(more, 'similar warning')}.`]
    : all
}

function nameWarnings({ key }: WrittenKey): string[] {
  const doubt = keyDoubt(key)
  return doubt ? [doubtText('The key', key, doubt)] : []
}

function valueWarnings({ key, value, flags }: WrittenKey): string[] {
  const format = keyFormatOf(key, flags)
  if (!format) return []
  const found = lookAlikeWarning(
    format,
    typeof value === 'string' ? value : new TextDecoder().decode(value),
  )
  return found ? [`In line ${found.line} of ${JSON.stringify(key)}, ${found.reason}.`] : []
}
