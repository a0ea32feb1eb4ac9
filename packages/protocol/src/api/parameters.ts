/**
 * The query parameters that many routes share.
 *
 * @module
 */

import type { TEnum, TOptional, TString } from 'typebox'
import { LISTED_CALLERS_MAX } from '../limits.ts'
import { WAIT_PATTERN } from '../names.ts'
import { Optional } from '../schemas.ts'

/** The parameter of all reads of the catalog. */
export const FRESHNESS = {
  consistency: Optional.Enum(['view', 'linearizable'], {
    description:
      '`linearizable`: the read includes every write that any node has already acknowledged. `view`, the default: the read returns the state that this node has received so far.',
  }),
}

/** The parameters of lists. A cursor may contain a long path or key. */
export const PAGING = {
  limit: Optional.Integer({ minimum: 1 }),
  cursor: Optional.String({ minLength: 1, maxLength: 8_192 }),
}

/** The parameter `limit` of the lists of consumers and watchers. */
export const CallersLimit = Optional.Integer({
  minimum: 1,
  maximum: LISTED_CALLERS_MAX,
  description: 'The maximum number of callers in each list. Default 100.',
})

export const NamePrefix = Optional.String('Only names that start with this text.')

/** The parameters of the lists of locks and elections. */
export const QUEUE_LIST = {
  prefix: NamePrefix,
  ...PAGING,
  ...FRESHNESS,
}

/** Returns the parameter `wait` of a long poll. */
export function waitFor(what: string): TOptional<TString> {
  const description = `How long to wait for ${what}, such as \`30s\`; at most 5 minutes.`
  return Optional.String({ pattern: WAIT_PATTERN, description })
}

/** Returns a parameter that is off by default, and has this effect with the value 1. */
export function switchFor(effect: string): TOptional<TEnum<['0', '1']>> {
  return Optional.Enum(['0', '1'], { description: `1: ${effect}.` })
}
