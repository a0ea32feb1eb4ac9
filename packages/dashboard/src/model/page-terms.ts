/**
 * Rewrites advice that the node and the SDK give to programs, for a person who uses the dashboard.
 *
 * @module
 */

export const UNCONFIRMED =
  'The node has not confirmed the change, so it may or may not be saved. Try again to make sure.'

/**
 * Phrases of error messages, and their replacements for the dashboard.
 * `scripts/advice/advice.test.ts` fails if a phrase no longer occurs in any message.
 */
export const PAGE_TERMS: readonly (readonly [phrase: string, forPage: string])[] = [
  [
    'The server may have applied the write, but did not confirm it. Repeat the write with the same idempotency key.',
    UNCONFIRMED,
  ],
  [
    'Check GET /registry/v1/restore: a higher generation means that the restore is complete.',
    'Check whether the keys and resources are those of the backup, and otherwise try again.',
  ],
]

export function inPageTerms(message: string): string {
  return PAGE_TERMS.reduce((text, [phrase, other]) => text.replaceAll(phrase, other), message)
}
