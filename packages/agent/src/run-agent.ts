/**
 * Runs the agent. It waits for a registry, registers this machine and its services, and prints
 * changes. When stopped, it cancels its registrations, unless another agent is about to replace it.
 * While a newer agent has the name of the machine, it stands by.
 *
 * @module
 */

import { hostname as systemHostname, uptime } from 'node:os'
import { Prober } from '@rollcall/checks'
import { Registrar, RollcallClient, type TlsOptions } from '@rollcall/client'
import { present } from '@rollcall/protocol'
import { parseRuleFile, type AgentRule } from '@rollcall/protocol/agent-rules'
import { decodeYaml } from '@rollcall/protocol/yaml'
import {
  Backoff,
  LinkedSignal,
  silentLog,
  systemClock,
  systemRandom,
  together,
  untilAborted,
  type Actor,
  type Clock,
  type Logger,
  type Random,
  type Reloads,
} from '@rollcall/runtime'
import { FollowedFiles } from '@rollcall/runtime/files'
import { Announcer } from './announcer.ts'
import { NamespaceRules } from './namespace-rules.ts'
import { Predecessor } from './predecessor.ts'
import { machineId, type NamingOptions, type Survey } from './registrations.ts'
import { warnIfDrained } from './renamed-drain.ts'
import { dryRunLines, type FormatTable } from './report.ts'
import { parseNetworkChoice, type NetworkChoice } from './survey/network-choice.ts'
import { SelfRegistration, type MachineLoss } from './self-registration.ts'
import { standBy } from './stand-by.ts'
import { restartNeedReader } from './survey/restart-need.ts'
import { machineSurveyor } from './survey/surveyor.ts'

export interface AgentOptions extends TlsOptions {
  /** Registry nodes, such as `http://127.0.0.1:7070`; at least one. */
  readonly servers: readonly string[]
  readonly token?: string | (() => Promise<string> | string) | undefined
  /** The path of a file with the token. The agent reads the file again when it changes. */
  readonly tokenFile?: string | undefined
  /** By default, the env and zone of the registry node. */
  readonly env?: string | undefined
  readonly zone?: string | undefined
  /** Stops the agent. */
  readonly signal: AbortSignal
  /** If this signal aborts before `signal`, the instances stay registered for the next agent. */
  readonly restart?: AbortSignal
  /** Each reload request makes the agent read its rules again. */
  readonly reloads?: Reloads
  /** Prints one line for the user. */
  readonly print: (line: string) => void
  readonly table: FormatTable
  readonly log?: Logger
  readonly clock?: Clock
  readonly random?: Random
  /** The id of the machine. By default, the hostname of the system. */
  readonly hostname?: string | undefined
  /**
   * True to publish the arguments of each program too. Every reader of the registry sees them, and
   * only secrets in well-known forms are masked. Default: false.
   */
  readonly withArguments?: boolean
  /** The path of a file with rules. */
  readonly config?: string | undefined
  /** True to name services after their processes, not after their applications. */
  readonly withProgramNames?: boolean
  /** The networks and interfaces whose addresses callers get, separated by commas. Default: all. */
  readonly networks?: string | undefined
}

type Context = Required<Pick<AgentOptions, 'log' | 'clock' | 'random'>> &
  AgentOptions & { readonly choice: NetworkChoice | undefined }

/** What the agent knows about its machine and its rules. */
interface Sources {
  readonly survey: () => Promise<Survey>
  readonly naming: () => NamingOptions
  readonly remote: NamespaceRules
}

interface Connection {
  readonly client: RollcallClient
  readonly session: number
  readonly predecessor?: Predecessor | undefined
  /**
   * The listeners that were displaced before this session, because their programs register
   * themselves.
   */
  readonly displaced: string | undefined
}

/** The registrations of one session. */
interface Registering {
  readonly registrar: Registrar
  readonly self: SelfRegistration
  /**
   * Runs until the agent stops or loses its machine's instance. Then cancels the registrations that
   * still belong to this agent.
   */
  readonly untilLoss: () => Promise<MachineLoss | undefined>
}

/** How long the first table waits for the results of the listeners' checks. */
const FIRST_CHECKS_MS = 500
const DRY_RUN_TIMEOUT_MS = 3_000
const READY_RETRY_FIRST_MS = 100
const READY_RETRY_MAX_MS = 2_000

/**
 * How long the agent waits for the registry before it prints a message. The registry may just be
 * starting.
 */
const SILENT_WAIT_MS = 3_000

/**
 * Runs the agent until `signal` aborts. Then spends at most 3 s cancelling its registrations, and
 * resolves. Never stops trying to reach the servers. Rejects with `invalid_argument` for an invalid
 * file, or invalid networks.
 */
export async function runAgent(options: AgentOptions): Promise<void> {
  const context = contextOf(options)
  const { signal, hostname = systemHostname(), log, clock } = context
  const file = await openRuleFile(options.config, context)
  await using client = clientOf(context)
  const session = clock.wallMs()
  // A server that never answers must not delay the stop.
  const breakOff = () => void client.close()
  signal.addEventListener('abort', breakOff, { once: true })
  if (!(await untilReady(client, context))) return
  const [sources, predecessor] = await Promise.all([
    sourcesOf(context, client, file),
    Predecessor.find({ client, hostname, session, log }),
  ])
  signal.removeEventListener('abort', breakOff)
  if (signal.aborted) return
  let current: Registering | undefined
  context.restart?.addEventListener('abort', () => current?.registrar.leaveToSuccessor())
  file?.onChange(() => current?.self.lookNow())
  const work = async (stopping: AbortSignal): Promise<void> => {
    const own = { ...context, signal: stopping }
    let connection: Connection = { client, session, predecessor, displaced: predecessor?.displaced }
    while (!stopping.aborted) {
      current = registering(own, { ...sources, ...connection })
      const loss = await current.untilLoss()
      if (!loss) return
      await standBy({ ...own, client, survey: sources.survey, loss, startedAtMs: session })
      connection = { client, session: clock.wallMs(), displaced: loss.displaced }
    }
  }
  await together({ run: work }, sources.remote, ...(file ? [file] : [])).run(signal)
}

/** Connects the surveys with the registrar and the output. */
function registering(
  { servers, signal, print, table, log, clock, random }: Context,
  { client, session, predecessor, displaced, survey, naming }: Sources & Connection,
): Registering {
  const ending = new LinkedSignal(signal)
  let loss: MachineLoss | undefined
  const announcer = new Announcer({ print, table, log, lookAt: servers[0] ?? '' })
  const registrar: Registrar = new Registrar({
    client,
    session,
    log,
    clock,
    random,
    onRegistered: (registration, instance) => {
      self.registered(registration, instance)
      announcer.registered(registration)
    },
    onLost: (registration, error) => {
      self.lost(registration, error)
      announcer.lost(registration, error)
    },
  })
  const self: SelfRegistration = new SelfRegistration({
    registrar,
    survey,
    uptimeMs: () => uptime() * 1_000,
    displacedBefore: displaced,
    naming,
    prober: new Prober(clock, { log }),
    clock,
    random,
    log,
    cancelInherited: (registration) => void predecessor?.cancel(registration),
    onRename: (rename) => void warnIfDrained(client, rename, log),
    onMachineLost: (lost) => {
      loss = lost
      announcer.close()
      ending.abort()
    },
    onChanges: (changes) => {
      announcer.changes(changes, { settled })
    },
  })
  const settled = async (): Promise<void> => {
    if (self.isChecking) await clock.sleep(FIRST_CHECKS_MS, signal)
    await registrar.settled()
  }
  const untilLoss = async (): Promise<MachineLoss | undefined> => {
    using _ = ending
    await together(registrar, self, inheriting(self, predecessor)).run(ending.signal)
    return loss
  }
  return { registrar, self, untilLoss }
}

function inheriting(self: SelfRegistration, predecessor: Predecessor | undefined): Actor {
  const run = async (signal: AbortSignal): Promise<void> => {
    const stopped = untilAborted(signal)
    const inherited = predecessor && (await Promise.race([predecessor.registrations(), stopped]))
    if (inherited) self.inherit(inherited)
    await stopped
  }
  return { run }
}

/**
 * Prints the rule that matches each listener. Rejects with `invalid_argument` for an invalid file,
 * or invalid networks.
 */
export async function dryRunAgent(options: AgentOptions): Promise<void> {
  const context = contextOf(options)
  const { print, table } = context
  const file = await openRuleFile(options.config, context)
  await using client = clientOf(context, DRY_RUN_TIMEOUT_MS)
  const { survey, naming, remote } = await sourcesOf({ ...context, isDry: true }, client, file)
  const found = await survey()
  if (options.signal.aborted) return
  for (const line of dryRunLines({ survey: found, naming: naming(), remote, table })) print(line)
}

function contextOf(options: AgentOptions): Context {
  const { log = silentLog, clock = systemClock, random = systemRandom, networks } = options
  const choice = networks === undefined ? undefined : parseNetworkChoice(networks)
  return { ...options, log, clock, random, choice }
}

function clientOf(context: Context, timeoutMs?: number): RollcallClient {
  const { servers, token, env, zone, log, clock, random, ca, clientCert, clientKey } = context
  return new RollcallClient({
    servers,
    log,
    clock,
    random,
    ca,
    clientCert,
    clientKey,
    tokenFile: context.tokenFile,
    ...present({ token, env, zone, timeoutMs }),
  })
}

/** Asks the registry for its rules once, so that the first registrations have their final names. */
async function sourcesOf(
  context: Context & { readonly isDry?: true },
  { resources }: RollcallClient,
  file: RuleFile | undefined,
): Promise<Sources> {
  const { hostname, withArguments = false, withProgramNames, choice, clock, signal } = context
  const breathe = async (): Promise<void> => {
    await clock.sleep(0, signal)
  }
  const remote = new NamespaceRules({
    ...context,
    resources,
    hostname: () => machineId(hostname ?? systemHostname()),
  })
  await remote.ask(signal)
  const surveyMachine = machineSurveyor({ breathe, hostname, withArguments, choice })
  const readRestartNeed = restartNeedReader(clock)
  return {
    survey: async () => ({ restart: await readRestartNeed(), ...(await surveyMachine()) }),
    naming: () => ({
      rules: [...(file?.current ?? []), ...remote.current],
      isIncomplete: remote.isIncomplete,
      withProgramNames,
    }),
    remote,
  }
}

/** Returns false when the agent was stopped before a server was ready. */
async function untilReady(client: RollcallClient, context: Context): Promise<boolean> {
  const { clock, random, signal, print, servers } = context
  const backoff = new Backoff({ firstMs: READY_RETRY_FIRST_MS, maxMs: READY_RETRY_MAX_MS, random })
  const sinceMs = clock.monotonicMs()
  let isReported = false
  while (!signal.aborted) {
    if (await client.ready()) return true
    if (!isReported && clock.monotonicMs() - sinceMs >= SILENT_WAIT_MS) {
      print(`Waiting for a registry to be ready at ${servers.join(', ')}.`)
      isReported = true
    }
    await clock.sleep(backoff.nextMs(), signal)
  }
  return false
}

/**
 * The polling interval for the rule file. A change is applied once two consecutive checks have seen
 * it.
 */
const RULE_FILE_LOOK_EVERY_MS = 500

/** The rules in the file that `--config` names. */
type RuleFile = FollowedFiles<readonly AgentRule[]>

/**
 * Opens and watches the rule file. Returns undefined if there is no path. Rejects with
 * `invalid_argument` if the file is invalid.
 */
async function openRuleFile(
  path: string | undefined,
  { clock, log, reloads }: Context,
): Promise<RuleFile | undefined> {
  if (path === undefined) return undefined
  return FollowedFiles.open({
    what: 'the file of rules',
    paths: [path],
    decode: decodeYaml,
    parse: ([text = '']) => parseRuleFile(path, text),
    lookEveryMs: RULE_FILE_LOOK_EVERY_MS,
    reloads,
    clock,
    log,
  })
}
