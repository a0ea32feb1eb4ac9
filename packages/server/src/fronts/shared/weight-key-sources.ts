import type { WeightKeySource } from '@rollcall/protocol'
import type { Steps } from '@rollcall/runtime'
import { weightKeySourceOf, type ShownInstance } from '../../operations/index.ts'

const RECORDS_PER_YIELD = 64

/** Collects the argument of `needsDefaultKey` from the records of a service. */
export function* weightKeySourcesOf(
  records: readonly ShownInstance['record'][],
): Steps<Set<WeightKeySource>> {
  const sources = new Set<WeightKeySource>()
  let count = 0
  for (const { content } of records) {
    sources.add(weightKeySourceOf(content))
    count += 1
    if (count % RECORDS_PER_YIELD === 0) yield RECORDS_PER_YIELD
  }
  return sources
}
