/**
 * `rollcall lease`: grants, lists, renews and revokes leases.
 *
 * @module
 */

import type { Command } from 'commander'
import { present, RegistryError, type LeaseSummary, type LeaseView } from '@rollcall/protocol'
import { setAction, setRead, type Call, type Read } from '../../action.ts'
import type { CommandContext } from '../../context.ts'
import { ifAnswered } from '../../errors.ts'
import { allOf } from '../../io/input-file.ts'
import { tableLines } from '../../io/output.ts'
import { durationOption, formatDuration } from '../../options/durations.ts'
import { leaseId } from '../../options/numbers.ts'
import { addEnding, type HolderEnder } from './holders.ts'
import { addLeaseRun } from './lease-run.ts'

interface GrantFlags {
  readonly ttl: number
  readonly name?: string
}

interface ListFlags {
  readonly name?: string
}

const HEADINGS = ['ID', 'NAME', 'KIND', 'TTL', 'STATE']
const SESSIONS_TOO = 'There are also sessions, which can hold keys; see: rollcall holders'

export function addLease(program: Command, context: CommandContext): void {
  const lease = program
    .command('lease')
    .description('manage leases, whose keys are deleted when the lease expires')
  addGrant(lease, context)
  addGet(lease, context)
  addList(lease, context)
  addKeepAlive(lease, context)
  addRevoke(lease, context)
  addLeaseRun(lease, context)
}

function addGrant(lease: Command, context: CommandContext): void {
  const command = lease
    .command('grant')
    .description('grant a lease and print its id')
    .addOption(
      durationOption('--ttl', 'how long the lease lives without a renewal').makeOptionMandatory(),
    )
    .option('--name <NAME>', 'a name to find the lease by')
  setAction(command, context, async ({ client, flags, print }: Call<GrantFlags>) => {
    const { ttl, name } = flags
    const granted = await client.leases.grant({ ttlMs: ttl, ...present({ name }) })
    if (granted.ttlMs !== ttl) {
      context.warn(
        `The lease has a ttl of ${formatDuration(granted.ttlMs)}, since the registry rounds --ttl up.`,
      )
    }
    // Only the id, so that a script can use the output as it is.
    print(granted, String(granted.id))
  })
}

function addGet(lease: Command, context: CommandContext): void {
  const command = lease
    .command('get')
    .description('show a lease with its keys')
    .argument('<id>', '', leaseId)
  setRead(command, context, async ({ client, freshness, print }: Read, id: number) => {
    const view = await client.leases.get(id, freshness)
    print(view, () => leaseLines(view))
  })
}

function addList(lease: Command, context: CommandContext): void {
  const command = lease
    .command('list')
    .description('list leases, by name')
    .option('--name <PREFIX>', 'only leases whose name starts with PREFIX')
  setRead(command, context, async ({ client, flags, freshness, print, json }: Read<ListFlags>) => {
    const query = { ...freshness, ...present({ name: flags.name }) }
    const leases = await allOf(client.leases.every(query))
    print({ leases }, () => tableLines(HEADINGS, leases.map(leaseRow), context.io))
    if (json) return
    const read = client.holders.list({ ...query, kind: 'session', limit: 1 })
    if ((await ifAnswered(read))?.holders.length) context.io.err(SESSIONS_TOO)
  })
}

function addKeepAlive(lease: Command, context: CommandContext): void {
  const command = lease
    .command('keepalive')
    .description('renew leases once, for their full ttl')
    .argument('<id...>', '', collectIds)
  setAction(command, context, async ({ client, print }: Call, ids: readonly number[]) => {
    const answer = await client.leases.keepAliveMany(ids)
    print(answer, () =>
      answer.renewed.map(
        ({ id, ttlMs }) => `Lease ${id} lives for another ${formatDuration(ttlMs)}.`,
      ),
    )
    if (answer.missing.length > 0) throw leasesNotFound(answer.missing)
  })
}

function addRevoke(lease: Command, context: CommandContext): void {
  const command = lease
    .command('revoke')
    .description('revoke leases and delete their keys')
    .argument('[id...]', '', collectIds)
  const endOne: HolderEnder<number>['endOne'] = async (call, id) => {
    await call.client.leases.revoke(id)
    call.print({ revoked: id }, `Revoked lease ${id}.`)
  }
  addEnding(command, { kind: 'lease', endOne }, context)
}

function leaseLines({ id, name, kind, ttlMs, remainingMs, state, keys }: LeaseView): string[] {
  const named = name === '' ? '' : ` "${name}"`
  const left = formatDuration(Math.round(remainingMs / 1_000) * 1_000)
  return [
    `Lease ${id}${named} (${kind}, ${state}): ${left} of ${formatDuration(ttlMs)} left.`,
    ...keys,
  ]
}

function leaseRow({ id, name, kind, ttlMs, state }: LeaseSummary): string[] {
  return [String(id), name || '-', kind, formatDuration(ttlMs), state]
}

function collectIds(text: string, before: readonly number[] = []): readonly number[] {
  return [...before, leaseId(text)]
}

function leasesNotFound(ids: readonly number[]): RegistryError {
  const message = `There is no lease ${ids.join(', ')}; run "rollcall lease grant" for a new one.`
  return new RegistryError('lease_not_found', message, { details: { ids } })
}
