/**
 * `rollcall sentinel fetch`: fetches the metrics of all machines and stores them, until interrupted.
 *
 * @module
 */

import type { Command } from 'commander'
import type { FetchSettings } from '@rollcall/fetcher'
import { byteCountOf, invalidArgument, storedName } from '@rollcall/protocol'
import { connect, withClientOptions, type ClientFlags } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { electionOf } from '../../group-election.ts'
import { printer } from '../../io/output.ts'
import { checkDuration, durationOption } from '../../options/durations.ts'

interface Flags extends ClientFlags {
  readonly store?: string
  readonly keep?: number
  readonly maxSize?: number
  readonly remoteWrite?: string
  readonly remoteHeaders?: string
  readonly remoteCa?: string
  readonly single?: true
  readonly group?: string
  readonly app?: string
  readonly every?: number
  readonly backfill?: number
  readonly ttl?: number
}

const GROUP = 'sentinel-fetchers'
const DAY_MS = 86_400_000
const KEEP_MS = 8 * DAY_MS
const MAX_BYTES = 10 * 2 ** 30
const MAX_BYTES_MIN = 2 ** 20
const EVERY_MS = 2_000
const BACKFILL_MS = 300_000

const HELP = `
The command creates a worker group with one shard for each Sentinel machine, and starts one fetcher
process for every 500 machines. Run it on more hosts to share the work.
"rollcall group get ${GROUP}" shows the fetchers, and the machines that fail. Each second of
a machine's metrics is counted once, even after a crash.

For charts, start the nodes with --sentinel-store DIR, or with --sentinel-query URL.`

export function addSentinelFetch(sentinel: Command, context: CommandContext): void {
  const command = sentinel
    .command('fetch')
    .description('fetch the metrics of all machines and store them, until interrupted')
    .option('--store <DIR>', 'write the metrics to this folder, in daily files')
    .addOption(durationOption('--keep', 'delete files older than this (default: 8d)'))
    .option(
      '--max-size <SIZE>',
      'delete the oldest files when the folder exceeds this size (default: 10GiB)',
      sizeOf,
    )
    .option(
      '--remote-write <URL>',
      'send the metrics to Prometheus, VictoriaMetrics or a compatible store',
    )
    .option(
      '--remote-headers <FILE>',
      'a file with HTTP headers for --remote-write, one "Name: value" per line',
    )
    .option('--remote-ca <FILE>', 'CA certificates to trust for --remote-write, as PEM')
    .option('--single', 'run a single fetcher, so that another program can scale their number')
    .option('--app <NAME>', 'only the machines of this application; needs --group')
    .option('--group <NAME>', `the worker group (default: ${GROUP})`)
    .addOption(durationOption('--every', 'how often each machine is called (default: 2s)'))
    .addOption(
      durationOption('--backfill', 'how much past data to read from a new machine (default: 5m)'),
    )
    .addOption(
      durationOption(
        '--ttl',
        'how long the other fetchers wait before they take over from a failed fetcher (default: 15s)',
      ),
    )
    .addHelpText('after', HELP)
  withClientOptions(command).action(async (flags: Flags) => {
    const settings = settingsOf(flags)
    using lifetime = context.openLifetime()
    await using connection = await connect(flags, context)
    const { runFetch } = await import('@rollcall/fetcher')
    const { io, own, words, hostname, env, version } = context
    const { client, json, log } = connection
    own.writeInBackground()
    await runFetch(settings, {
      client,
      log,
      hostname,
      env,
      version,
      election: electionOf(settings.group, 'fetch'),
      command: [own.entry, ...words],
      report: printer(json, io.err),
      signal: lifetime.signal,
    })
  })
}

function settingsOf(flags: Flags): FetchSettings {
  const { app, group = GROUP, every = EVERY_MS, backfill = BACKFILL_MS } = flags
  checkDuration('--every', every, [200, 60_000])
  checkDuration('--backfill', backfill, [0, 7 * DAY_MS])
  if (app !== undefined && flags.group === undefined) {
    throw invalidArgument(`Add --group to --app, since the group ${GROUP} has all applications.`)
  }
  return {
    store: storeOf(flags),
    group,
    app: app === undefined ? undefined : storedName(app),
    isSingle: flags.single === true,
    everyMs: every,
    backfillMs: backfill,
    ttlMs: flags.ttl,
  }
}

function storeOf(flags: Flags): FetchSettings['store'] {
  const { store, keep, maxSize, remoteWrite, remoteHeaders, remoteCa } = flags
  if (remoteWrite !== undefined) {
    if ((store ?? keep ?? maxSize) === undefined) {
      return { url: remoteWrite, headersFile: remoteHeaders, caFile: remoteCa }
    }
    throw invalidArgument(
      'Omit --store, --keep and --max-size with --remote-write. For two stores, run the command twice, each with its own --group.',
    )
  }
  if (store === undefined || store === '') {
    throw invalidArgument(
      'Specify where to store the metrics: --store DIR for files, or --remote-write URL for Prometheus.',
    )
  }
  if ((remoteHeaders ?? remoteCa) !== undefined) {
    throw invalidArgument('Omit --remote-headers and --remote-ca with --store.')
  }
  if (keep !== undefined && keep < DAY_MS) {
    throw invalidArgument('--keep must be at least 1d, since a file holds a day.')
  }
  return { path: store, keepMs: keep ?? KEEP_MS, maxBytes: maxSize ?? MAX_BYTES }
}

function sizeOf(text: string): number {
  const bytes = byteCountOf(text)
  if (bytes !== undefined && bytes >= MAX_BYTES_MIN) return bytes
  throw invalidArgument(`--max-size must be 1MiB or more, such as 500MiB or 20GiB; not "${text}".`)
}
