/**
 * `rollcall holders` lists leases and sessions with what they hold. `rollcall session` shows and
 * ends the sessions of Consul clients.
 *
 * @module
 */

import type { Command } from 'commander'
import {
  countText,
  hasCode,
  invalidArgument,
  present,
  RegistryError,
  type Holder,
  type HolderKind,
  type SessionView,
} from '@rollcall/protocol'
import { openCall, setRead, type Call, type Read } from '../../action.ts'
import { withClientOptions, type ClientFlags } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { ifOlder } from '../../errors.ts'
import { allOf } from '../../io/input-file.ts'
import { tableLines } from '../../io/output.ts'
import { formatDuration } from '../../options/durations.ts'
import { sessionText } from './held-keys.ts'

type ListFlags = { name?: string; owner?: string; count?: boolean }

interface OwnerCount {
  readonly owner: string | null
  readonly kind: HolderKind
  readonly count: number
}

interface Listing {
  /** Default: both kinds. */
  readonly kind?: HolderKind
  readonly headings: readonly string[]
  readonly rowOf: (holder: Holder) => string[]
}

const HOLDERS: Listing = {
  headings: ['KIND', 'ID', 'NAME', 'OWNER', 'TTL', 'HOLDS'],
  rowOf: (one) => [
    one.kind,
    one.id,
    one.name || '-',
    one.owner ?? '-',
    ttlOf(one),
    heldItemsOf(one),
  ],
}

const SESSIONS: Listing = {
  kind: 'session',
  headings: ['ID', 'NAME', 'NODE', 'OWNER', 'TTL', 'BEHAVIOR', 'KEYS'],
  rowOf: (one) => [
    one.id,
    ...[one.name, one.node, one.owner].map((text) => text || '-'),
    ttlOf(one),
    one.atEnd,
    heldItemsOf(one),
  ],
}
const explainNoSessions = ifOlder(
  'precondition_failed',
  "This node runs a release before 0.4.0, which shows sessions only in Consul's API. Upgrade it, or name a newer node in --server.",
)

const END_HELP = `
The keys of a session are released or deleted, as with Consul's session/destroy. Other clients can
acquire the keys after the session's lock delay, possibly before the client that held them has
stopped.`

export function addHolders(program: Command, context: CommandContext): void {
  const command = program
    .command('holders')
    .description('list leases and sessions with what they hold')
  addListing(command, HOLDERS, context)
}

export function addSession(program: Command, context: CommandContext): void {
  const session = program
    .command('session')
    .description('show and end the sessions of Consul clients')
  addListing(session.command('list').description('list sessions, by name'), SESSIONS, context)

  const get = session
    .command('get')
    .description('show a session with all its keys')
    .argument('<id>')
  setRead(get, context, async ({ client, freshness, print }: Read, id: string) => {
    const { holders } = client
    const view = await holders.session(id, freshness).catch(explainNoSessions)
    const held = await allOf(holders.everyKey({ session: id, ...freshness }))
    const keys = held.map(({ key }) => key)
    print({ ...view, keys }, () => [...sentencesOf(view), ...keys])
  })

  const end = session
    .command('end')
    .description('end sessions, which releases their locks')
    .argument('[id...]')
    .addHelpText('after', END_HELP)
  const endOne: HolderEnder<string>['endOne'] = async (call, id) => {
    await call.client.holders.endSession(id).catch(explainNoSessions)
    call.print({ ended: id }, `Ended session ${id}.`)
  }
  addEnding(end, { kind: 'session', endOne }, context)
}

function addListing(command: Command, listing: Listing, context: CommandContext): void {
  const { kind, headings, rowOf } = listing
  command
    .option('--name <PREFIX>', 'only leases and sessions whose name starts with PREFIX')
    .option('--owner <NAME>', 'only those owned by this principal, or by this subject of an issuer')
    .option('--count', 'print only the number that each owner has')
  setRead(command, context, async ({ client, flags, freshness, print }: Read<ListFlags>) => {
    const query = { ...freshness, ...present({ name: flags.name, owner: flags.owner, kind }) }
    const holders = await allOf(client.holders.every(query)).catch(explainNoSessions)
    if (flags.count) {
      const counts = countsOf(holders)
      const rows = counts.map((one) => [one.owner ?? '-', one.kind, String(one.count)])
      print({ counts }, () => tableLines(['OWNER', 'KIND', 'COUNT'], rows, context.io))
      return
    }
    print(kind ? { sessions: holders } : { holders }, () =>
      tableLines(headings, holders.map(rowOf), context.io),
    )
  })
}

/** Counts the holders by owner and kind, largest count first. */
function countsOf(holders: readonly Holder[]): OwnerCount[] {
  const counts = new Map<string, OwnerCount>()
  for (const { kind, owner = null } of holders) {
    const key = JSON.stringify([kind, owner])
    counts.set(key, { owner, kind, count: (counts.get(key)?.count ?? 0) + 1 })
  }
  return [...counts.values()].sort((left, right) => right.count - left.count)
}

function sentencesOf(view: SessionView): string[] {
  const { owner, remainingMs, atEnd, lockDelayMs } = view
  const life =
    remainingMs === undefined
      ? 'has no ttl, and lives until it is ended'
      : `has a ttl of ${ttlOf(view)}, and ends in ${formatDuration(Math.round(remainingMs / 1_000) * 1_000)} unless it is renewed`
  const delay = lockDelayMs > 0 ? `, with a lock delay of ${formatDuration(lockDelayMs)}` : ''
  return [
    `The ${sessionText(view)}${owner ? ` of ${owner}` : ''} ${life}.`,
    `When the session ends, it ${atEnd}s its keys${delay}.`,
  ]
}

function ttlOf({ ttlMs }: Holder): string {
  return ttlMs === undefined ? 'none' : formatDuration(ttlMs)
}

function heldItemsOf({ holds, holdsMore }: Holder): string {
  const names = holds.map(({ kind, name }) => (kind === 'key' ? name : `${kind} ${name}`))
  return `${names.join(', ') || '-'}${holdsMore ? ' and more' : ''}`
}

export interface HolderEnder<Id> {
  readonly kind: HolderKind
  /** Ends one holder, and prints a confirmation. */
  readonly endOne: (call: Call, id: Id) => Promise<void>
}

/**
 * Adds the action of `session end` or `lease revoke`, which takes either ids or an owner. If an id
 * no longer exists, the command still ends the other holders, and fails afterwards.
 */
export function addEnding<Id>(
  command: Command,
  ending: HolderEnder<Id>,
  context: CommandContext,
): void {
  const { kind, endOne } = ending
  command.option(
    '--owner <NAME>',
    `end all ${kind}s owned by this principal, or by this subject of an issuer`,
  )
  withClientOptions(command).action(
    async (ids: readonly Id[], flags: ClientFlags & { owner?: string }) => {
      const { owner } = flags
      if ((owner === undefined) === (ids.length === 0)) {
        throw invalidArgument(`Name either the ids of ${kind}s, or their owner with --owner.`)
      }
      await using call = await openCall(flags, context)
      if (owner !== undefined) {
        const count = await call.client.holders.endAll({ owner, kind }).catch(explainNoOwners)
        const text = `Ended ${countText(count, kind)} of ${owner}.`
        call.print({ owner, count }, text)
      }
      const missing: RegistryError[] = []
      for (const id of ids) {
        await endOne(call, id).catch((error: unknown) => {
          if (!hasCode(error, `${kind}_not_found`)) throw error
          missing.push(error)
        })
      }
      const last = missing.pop()
      for (const { message } of missing) context.warn(message)
      if (last) throw last
    },
  )
}

function explainNoOwners(error: unknown): never {
  if (!hasCode(error, 'route_not_found') && !hasCode(error, 'method_not_allowed')) throw error
  const message =
    'This node runs a release before 0.5.0, which ends holders only by id. Upgrade it, or name a newer node in --server.'
  throw new RegistryError('precondition_failed', message)
}
