/**
 * `rollcall group scale`: passes the number of members that a group should have to a command.
 *
 * @module
 */

import type { Command } from 'commander'
import type { OwnLead } from '@rollcall/client'
import { invalidArgument, present, RegistryError, shellWord } from '@rollcall/protocol'
import {
  Backoff,
  LinkedSignal,
  systemClock,
  systemRandom,
  withoutRepeats,
  type Logger,
} from '@rollcall/runtime'
import { openCall, type Call } from '../../action.ts'
import { withClientOptions, type ClientFlags } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { electionOf } from '../../group-election.ts'
import { jsonLine } from '../../io/output.ts'
import { checkDuration, durationOption, formatDuration } from '../../options/durations.ts'
import { HELD_HELP, withHeldOptions, type HeldFlags } from '../../supervisor/held-command.ts'
import { Supervisor } from '../../supervisor/supervisor.ts'

interface Flags extends ClientFlags, HeldFlags {
  readonly runTimeout?: number
}

interface Job extends Call<Flags> {
  readonly group: string
  readonly command: readonly string[]
  readonly supervisor: Supervisor
}

const PLACEHOLDER = '{desired}'
const READ_EVERY_MS = 1_000
const RETRY = { firstMs: 1_000, maxMs: 30_000 }
const RUN_TIMEOUT_MS = 300_000
const RUN_TIMEOUT_RANGE_MS = [100, 86_400_000] as const

const HELP = `
In the arguments of COMMAND, {desired} is replaced with the desired number of members, even within a
word. First configure the group with "rollcall group set --shards-per-member N --max-members N".

You can run this command on several machines, which elect a leader. The leader runs COMMAND at the
start, whenever the number changes, and when another machine joins or rejoins the election.
ROLLCALL_LEADER_TOKEN holds the fencing token. If COMMAND fails or exceeds --run-timeout, another
machine takes over, or this one tries again within 30 s, with the newest number.
${HELD_HELP}`

export function addScale(group: Command, context: CommandContext): void {
  const command = group
    .command('scale')
    .description('run a command whenever the desired number of members of a group changes')
    .argument('<name>')
    .argument('<command...>', 'the program to run, after --, with {desired} in its arguments')
    .addOption(durationOption('--run-timeout', 'stop COMMAND after this time; default: 5m'))
    .addHelpText('after', HELP)
  const ttl = 'how long the other machines wait before they take over if this machine fails'
  withClientOptions(withHeldOptions(command, ttl)).action(
    async (name: string, words: readonly string[], flags: Flags) => {
      checkDuration('--run-timeout', flags.runTimeout, RUN_TIMEOUT_RANGE_MS)
      if (!words.some((word) => word.includes(PLACEHOLDER))) {
        throw invalidArgument(
          'Put {desired} where the command takes the number, as in: kubectl scale deployment/fetchers --replicas={desired}',
        )
      }
      await using call = await openCall(flags, context)
      using supervisor = new Supervisor(context, { log: call.log, graceMs: flags.grace })
      context.exitWith(await new Scaler({ ...call, group: name, command: words, supervisor }).run())
    },
  )
}

class Scaler {
  readonly #job: Job
  readonly #backoff = new Backoff({ ...RETRY, random: systemRandom })
  readonly #quietLog: Logger
  /**
   * Whether the program has ever started. If so, it may be missing only briefly, for example during
   * its upgrade.
   */
  #hasStarted = false

  constructor(job: Job) {
    this.#job = job
    this.#quietLog = withoutRepeats(job.log, systemClock)
  }

  /** Runs until a signal, or until the command turns out to be mistyped. Returns the exit code. */
  async run(): Promise<number> {
    const { client, group, flags, supervisor } = this.#job
    const signal = supervisor.stopping
    const options = { signal, ...present({ ttlMs: flags.ttl }) }
    try {
      await this.#checkGroup(signal)
      while (supervisor.stopCode === undefined) {
        const code = await client.lead(
          electionOf(group, 'scale'),
          (held) => this.#follow(held),
          options,
        )
        if (code !== undefined) return code
        // Back off without holding the leadership, so that a machine on which the command works can
        // take over.
        await systemClock.sleep(this.#backoff.nextMs(), signal)
      }
    } catch (error) {
      if (supervisor.stopCode === undefined) throw error
    }
    return supervisor.stopCode
  }

  /** Waits for the registry. Throws if the group cannot be scaled. */
  async #checkGroup(signal: AbortSignal): Promise<void> {
    const { patiently } = await import('@rollcall/client/http')
    await patiently(() => this.#read(signal), signal, this.#noteUnread.bind(this))
  }

  /**
   * Runs the command for each new desired number, until the leadership ends or the command fails.
   * Returns an exit code if this process should exit.
   */
  async #follow(held: OwnLead): Promise<number | undefined> {
    const { group, log, io, json, supervisor } = this.#job
    const { signal } = held
    let applied: number | undefined
    let newestToken = held.token
    do {
      const [desired, token] = await Promise.all([
        this.#read(signal),
        this.#newestToken(signal),
      ]).catch((error: unknown) => {
        if (!signal.aborted) this.#noteUnread(error)
        return [null, 0] as const
      })
      // A scaler that has just joined the election may have been suspended while its command
      // applied an older number. So apply the current number again.
      if (token > newestToken) [applied, newestToken] = [undefined, token]
      if (desired === null || desired === applied || !held.isLeading) continue
      const { code, isMissing, failure } = await this.#apply(desired, held)
      if (signal.aborted || supervisor.stopCode !== undefined) break
      if (failure !== undefined && isMissing && !this.#hasStarted) {
        io.err(failure)
        return code
      }
      if (failure !== undefined) {
        log.warn({ group, desired, reason: failure }, `could not scale to ${desired}, retrying`)
        break
      }
      applied = desired
      this.#backoff.reset()
      // Standard output belongs to the command.
      io.err(json ? jsonLine({ group, desired }) : `Scaled ${group} to ${desired}.`)
    } while (await systemClock.sleep(READ_EVERY_MS, signal))
    return undefined
  }

  async #apply(desired: number, { signal, lost, marginMs, token }: OwnLead) {
    const { command, flags, supervisor } = this.#job
    const { runTimeout = RUN_TIMEOUT_MS } = flags
    const late = `The command has not exited within ${formatDuration(runTimeout)}. --run-timeout sets this time.`
    using limited = new LinkedSignal(signal)
    limited.limit(systemClock, runTimeout, new Error(late))
    const { code, startError, isMissing } = await supervisor.run(
      command.map((word) => word.replaceAll(PLACEHOLDER, String(desired))),
      {
        held: { signal: limited.signal, lost, marginMs },
        env: { ROLLCALL_LEADER_TOKEN: String(token) },
        onStart: () => (this.#hasStarted = true),
        onExit: () => limited.lift(),
      },
    )
    const ending = code === 0 ? undefined : `The command ended with ${code}.`
    // A timeout is a failure even with exit code 0: a command may exit with 0 on SIGTERM without
    // having done its work.
    return { code, isMissing, failure: limited.signal.aborted ? late : (startError ?? ending) }
  }

  /**
   * Returns the desired number of members, or null while the group has none. The read is
   * linearizable, because a lagging node would return an outdated number.
   */
  async #read(signal: AbortSignal): Promise<number | null> {
    const { client, group } = this.#job
    const view = await client.groups.get(group, { consistency: 'linearizable', signal })
    if (view.settings.elastic) return view.desiredMembers
    throw invalidArgument(
      `The group "${group}" has no settings for its desired number of members. Run, for example: rollcall group set ${shellWord(group)} --shards-per-member 10 --max-members 5`,
    )
  }

  /** Returns the token of the scaler that has joined the election last. */
  async #newestToken(signal: AbortSignal): Promise<number> {
    const { client, group } = this.#job
    const { queue } = await client.elections.get(electionOf(group, 'scale'), { signal })
    return queue.at(-1)?.token ?? 0
  }

  #noteUnread(error: unknown): void {
    if (!(error instanceof RegistryError)) throw error
    const facts = { group: this.#job.group, reason: error.message }
    this.#quietLog.warn(facts, 'could not read the number of members, waiting')
  }
}
