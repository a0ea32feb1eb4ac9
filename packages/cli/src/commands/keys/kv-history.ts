/**
 * `rollcall kv history`, `kv rollback` and `kv retention`: the earlier versions of keys.
 *
 * @module
 */

import type { Command } from 'commander'
import {
  base64Of,
  countText,
  nacosTypeOf,
  present,
  RegistryError,
  shellWord,
  signerText,
  type KvHistory,
  type KvVersion,
} from '@rollcall/protocol'
import { setAction, setRead, type Call, type Read } from '../../action.ts'
import type { CommandContext } from '../../context.ts'
import { ifAnswered } from '../../errors.ts'
import { jsonLine, tableLines, timeText, withUsed } from '../../io/output.ts'
import { ifRevisionOption, numberOption } from '../../options/numbers.ts'
import { localTime } from '../../options/times.ts'
import { heldKey, warningOf } from './held-keys.ts'
import { historyAdvice } from './lost-values.ts'
import { printValue } from './value-text.ts'

interface HistoryFlags {
  readonly revision?: number
}

interface RollbackFlags {
  readonly to?: number
  readonly ifRevision?: number
}

const HEADINGS = ['REVISION', 'TIME', 'PRINCIPAL', 'BYTES', 'STATE']
const DEFAULT_VERSIONS = 10
const MIB = 1_024 * 1_024

export function addKvHistory(kv: Command, context: CommandContext): void {
  addHistory(kv, context)
  addRollback(kv, context)
  const retention = kv.command('retention').description('choose the keys that have a history')

  const set = retention
    .command('set')
    .description('keep earlier versions of the keys with a prefix')
    .argument('<prefix>', "'' for all keys")
    .addOption(
      numberOption(
        '--versions <N>',
        'how many versions to keep for each key, up to 100; 0 exempts this prefix from the rule of a shorter prefix',
      ).default(DEFAULT_VERSIONS),
    )
  setAction(set, context, async (call: Call<{ readonly versions: number }>, prefix: string) => {
    const rule = await call.client.kv.retention.set(prefix, call.flags.versions)
    const kept = countText(rule.versions, 'earlier version')
    const done = `Each key that starts with "${prefix}" keeps ${kept}.`
    call.print(rule, done)
  })

  const list = retention.command('list').description('list the prefixes that have a history')
  setAction(list, context, async ({ client, print, io }: Call) => {
    const answer = await client.kv.retention.list()
    const rows = answer.rules.map(({ prefix, versions }) => [prefix || "''", String(versions)])
    const size = `The history takes ${(answer.bytes / MIB).toFixed(1)} of ${answer.maxBytes / MIB} MiB.`
    const table = tableLines(['PREFIX', 'VERSIONS'], rows, io)
    const defaults = (answer.defaults ?? []).map(
      ({ prefix, versions }) =>
        `Without a rule, each key that starts with "${prefix}" keeps ${countText(versions, 'earlier version')}.`,
    )
    print(answer, () => [...table, ...defaults, size])
  })

  const remove = retention
    .command('delete')
    .description('remove the retention rule of a prefix, and the versions that it kept')
    .argument('<prefix>')
  setAction(remove, context, async ({ client, print }: Call, prefix: string) => {
    const answer = await client.kv.retention.delete(prefix)
    if (!answer.deleted) throw missing(`"${prefix}" has no rule; see: rollcall kv retention list`)
    print(answer, `Removed the rule of "${prefix}".`)
  })
}

function addHistory(kv: Command, context: CommandContext): void {
  const command = kv
    .command('history')
    .description('show when a key last changed and list its recent versions, or print one version')
    .argument('<key>')
    .addOption(
      numberOption('--revision <REVISION>', 'print the value of this version, byte for byte'),
    )
  setRead(command, context, async (read: Read<HistoryFlags>, key: string) => {
    const { client, json, flags } = read
    if (flags.revision === undefined) {
      const history = await client.kv.history(key, read.freshness)
      return read.print(history, () => {
        const table = tableLines(...withUsed(HEADINGS, ['TYPE'], versionRows(history)), read.io)
        // A script gets one line for each version.
        return read.io.isTerminal ? [...table, ...unrecordedChange(history)] : table
      })
    }
    const { value, ...version } = await client.kv.version(key, flags.revision, read.freshness)
    if (json) read.io.out(jsonLine({ ...version, valueBase64: value && base64Of(value) }))
    else if (value) await printValue(value, read.io)
    else
      throw missing(
        `Revision ${version.revision} of "${key}" has no value: ${versionState(version)}.`,
      )
  })
}

function versionRows(history: KvHistory): string[][] {
  const { key, keeps, modRevision, versions } = history
  if (keeps === 0) {
    const state = modRevision === 0 ? 'does not exist, and has' : 'has'
    const sentences = [`"${key}" ${state} no history.`, ...unrecordedChange(history)]
    throw missing([...sentences, historyAdvice(key)].join('\n'))
  }
  if (versions.length === 0) throw missing(`There is no key "${key}", and no version of it.`)
  return versions.map((version, index) => [
    String(version.revision),
    version.at === undefined ? '-' : timeText(version.at),
    signerText(version) ?? '-',
    version.deleted ? '-' : String(version.bytes),
    index === 0 && modRevision > 0 ? 'current' : versionState(version),
    version.flags === undefined ? '-' : nacosTypeOf(key, version.flags),
  ])
}

/** Describes the key's last change if the history has no version for it. */
function unrecordedChange({ key, changed }: KvHistory): string[] {
  if (!changed || changed.source === 'history') return []
  const time = localTime(changed.at)
  return [
    changed.source === 'node'
      ? `It last changed at ${time}.`
      : `It last changed before ${time}; this node does not remember when.`,
    `If the nodes keep an audit log, this shows who changed it: rollcall audit --name ${shellWord(key)}`,
  ]
}

function versionState({ deleted, hasValue }: KvVersion): string {
  if (deleted) return 'deleted'
  return hasValue ? 'earlier' : 'not kept'
}

function addRollback(kv: Command, context: CommandContext): void {
  const command = kv
    .command('rollback')
    .description('restore an earlier value of a key, as a new write')
    .argument('<key>')
    .addOption(
      numberOption(
        '--to <REVISION>',
        'a version from "kv history"; default: the value before the last change',
      ),
    )
    .addOption(ifRevisionOption('the key has this revision; 0: only if it does not exist'))
  setAction(command, context, async (call: Call<RollbackFlags>, key: string) => {
    const { to, ifRevision } = call.flags
    const held = await ifAnswered(heldKey(call.client, key))
    const answer = await call.client.kv.rollback(key, present({ to, ifRevision }))
    if (held) call.warn(warningOf(held, answer.deleted ? 'delete' : 'put'))
    if (answer.mayHaveSkipped) {
      call.warn(
        `The history did not record the last change of "${key}", as happens for a value with a lease, or while a node's memory is full. Newer values than that of revision ${answer.to} may be missing, so check the restored value.`,
      )
    }
    const done = answer.deleted
      ? `Deleted ${key}, as revision ${answer.to} did.`
      : `Set ${key} to its value of revision ${answer.to}. It is now at revision ${answer.revision}.`
    call.print(answer, done)
  })
}

function missing(message: string): RegistryError {
  return new RegistryError('key_not_found', message)
}
