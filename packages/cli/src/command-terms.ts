/**
 * Rewrites advice that the node and the SDK give to programs, for a user who has typed a command.
 * The command does this, not the node, so that HTTP clients keep their advice, and older nodes are
 * covered too.
 *
 * @module
 */

const SET_TOKEN = 'set --token or ROLLCALL_TOKEN, or run "rollcall login"'
const LIST_MEMBERS = '"rollcall members" lists'

/**
 * Advice after a restore with an unknown outcome. It points to the log, since no command shows the
 * state of a restore.
 */
export const AFTER_RESTORE =
  'The node logs "restored the catalog" when the restore is complete; otherwise repeat it.'

/**
 * Phrases in the messages of the node and the SDK, with their replacements.
 * `scripts/advice/advice.test.ts` fails if a phrase no longer occurs in any message.
 */
export const COMMAND_TERMS: readonly (readonly [phrase: string, forCommand: string])[] = [
  ['send the header "Authorization: Bearer <token>"', SET_TOKEN],
  ['send a valid token in the header "X-Consul-Token"', SET_TOKEN],
  ['send the token as the password in http://user:TOKEN@HOST:PORT/eureka/', SET_TOKEN],
  ['The token in the header "Authorization" is', 'The token is'],
  ['set ROLLCALL_CA or the option "ca"', 'set --ca or ROLLCALL_CA'],
  ['call /explain to see', 'run "rollcall explain" to see'],
  ['choose a zone with "zone"', 'choose one with --zone'],
  ['name that zone with "zone"', 'name that zone with --zone'],
  ['register an instance, or wait for one with "wait"', '"rollcall services" lists the services'],
  ['list the sessions to see the present ones', '"rollcall session list" lists the present ones'],
  ['; list its versions', '; run "rollcall kv history" for its versions'],
  ['has ended; grant a new one', 'has ended; run "rollcall lease grant" for a new one'],
  ['so search for it', 'so run "rollcall search" for it'],
  [
    'since no rule of retention keeps it',
    'so there is no earlier value; run "rollcall kv retention set" to keep versions from now on',
  ],
  ['delete it with force', 'add --force'],
  ['"replace" overwrites', '--replace overwrites'],
  ['GET /registry/v1/cluster lists', LIST_MEMBERS],
  ['GET /registry/v1/cluster/members lists', LIST_MEMBERS],
  ['wait until GET /readyz returns 200', 'try again later'],
  [
    'GET /openapi.json lists all routes',
    'upgrade the node if it is older than this command, or correct --server',
  ],
  ['Repeat the write with the same idempotency key', 'Read the data before you repeat the command'],
  [
    'Check GET /registry/v1/restore: a higher generation means that the restore is complete.',
    AFTER_RESTORE,
  ],
]

export function inCommandTerms(message: string): string {
  return COMMAND_TERMS.reduce((text, [phrase, other]) => text.replaceAll(phrase, other), message)
}
