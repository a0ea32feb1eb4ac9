/**
 * `rollcall access tokens`: lists the tokens of the access file, with their last use in the cluster.
 *
 * @module
 */

import type { Command } from 'commander'
import { invalidArgument, tokenDateText, type TokenView } from '@rollcall/protocol'
import { setAction, type Call } from '../../action.ts'
import type { CommandContext } from '../../context.ts'
import { ifOlder } from '../../errors.ts'
import { tableLines, timeText, withUsed } from '../../io/output.ts'

interface Flags {
  readonly principal?: string
}

type Listed = TokenView & { readonly principal: string }

const HEADINGS = ['PRINCIPAL', 'NAME', 'HASH', 'EXPIRES', 'LAST USE', 'FROM', 'NODE']
const REMARKS = { valid: '', expiring: ' (soon)', expired: ' (expired)' } as const
const explain = ifOlder(
  'unavailable',
  'The node is older than this command, and does not track the use of tokens; update it.',
)

const HELP = `
The node collects the last uses from all other nodes. An open watch counts as a current use.
"not since TIME" means that all nodes have tracked tokens since that time, and none has seen this
token. If a warning names a node that did not answer, do not remove a token, since it may be in use
there. LAST REFUSAL shows when a client last sent the token after it had expired.`

export function addAccessTokens(access: Command, context: CommandContext): void {
  const command = access
    .command('tokens')
    .description('list the tokens of the access file, with their last use in the cluster')
    .option('--principal <NAME>', 'only the tokens of this principal')
    .addHelpText('after', HELP)
  setAction(command, context, async ({ client, flags, print, json }: Call<Flags>) => {
    const { principals, ...coverage } = await client.principals().catch(explain)
    const chosen = principals.filter(({ name }) => name === (flags.principal ?? name))
    if (flags.principal !== undefined && chosen.length === 0) {
      throw invalidArgument(`The access file of the node has no principal "${flags.principal}".`)
    }
    const tokens = chosen.flatMap(({ name: principal, tokens: own }) =>
      own.map((token) => ({ principal, ...token })),
    )
    print({ tokens, ...coverage }, () =>
      tokens.length === 0
        ? ['No token is listed in an access file of the node.']
        : tableLines(...withUsed(HEADINGS, ['LAST REFUSAL'], tokens.map(tokenRow)), context.io),
    )
    if (!json) for (const caveat of coverage.caveats) context.warn(caveat)
  })
}

function tokenRow(token: Listed): string[] {
  const { principal, name = '-', id, expiresAt, state, lastUse, lastRefusal, unusedSince } = token
  const unused = unusedSince === undefined ? 'unknown' : `not since ${timeText(unusedSince)}`
  return [
    principal,
    name,
    id,
    expiresAt === undefined ? '-' : tokenDateText(expiresAt) + REMARKS[state],
    lastUse ? timeText(lastUse.at) : unused,
    lastUse?.address ?? '-',
    lastUse?.node ?? '-',
    lastRefusal ? `${timeText(lastRefusal.at)} from ${lastRefusal.address ?? '-'}` : '-',
  ]
}
