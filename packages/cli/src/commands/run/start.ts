/**
 * `rollcall start`, the default command: runs a registry node together with an agent, for trying
 * Rollcall out.
 *
 * @module
 */

import type { Command } from 'commander'
import {
  deferred,
  invariant,
  LinkedSignal,
  Reloads,
  setIn,
  systemClock,
  untilAborted,
  type Environment,
} from '@rollcall/runtime'
import { isOn, tlsSettings } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { lineLog } from '../../io/line-log.ts'
import { tableLines } from '../../io/output.ts'
import type { ServerFlags, ServerModule } from '../../server-module.ts'
import { environmentOf, withServerOptions } from './server.ts'

const LISTENING = /^listening on (\S+)$/
/** How a node that listens on all addresses is reached from its own machine. */
const LOOPBACK_OF = new Map([
  ['0.0.0.0', '127.0.0.1'],
  ['[::]', '[::1]'],
])
const ASK_EVERY_MS = 50

export function addStart(
  program: Command,
  context: CommandContext,
  server: ServerModule | undefined,
): void {
  const command = program
    .command('start')
    .description(
      'run a registry node, and register this machine and its services there; the default command',
    )
  withServerOptions(command, server?.serverOptions ?? []).action(async (flags: ServerFlags) => {
    invariant(server !== undefined, 'the server is loaded for this command')
    const reloads = new Reloads()
    using lifetime = context.openLifetime({ reloads })
    const { signal, hurry } = lifetime
    lifetime.exit(await runBoth({ server, flags, context, reloads, signal, hurry }))
  })
}

interface Both {
  readonly server: ServerModule
  readonly flags: ServerFlags
  readonly context: CommandContext
  readonly reloads: Reloads
  readonly signal: AbortSignal
  readonly hurry: AbortSignal
}

/**
 * Runs the node and the agent. The agent stops first, because it needs the node to cancel its
 * registrations.
 */
async function runBoth({ server, flags, context, reloads, signal, hurry }: Both): Promise<number> {
  const stopping = new AbortController()
  const sinceMs = systemClock.monotonicMs()
  const { promise: listening, resolve: announce } = deferred<string>()
  let token: string | undefined
  const node = server.runServer({
    flags,
    env: quietUnlessSet(flags, environmentOf(context)),
    warn: context.warn,
    onToken: (own) => {
      token = own
    },
    stdout: (line) => {
      const [, url] = LISTENING.exec(line) ?? []
      if (url !== undefined) context.io.out(`dashboard: ${reachable(url)}/ui/`)
      context.io.out(line)
      if (url !== undefined) announce(url)
    },
    reloads,
    signal: stopping.signal,
    hurry,
  })
  using ended = new LinkedSignal(signal)
  const end = () => {
    ended.abort()
  }
  node.then(end, end)
  try {
    const url = await Promise.race([listening, untilAborted(ended.signal)])
    if (url !== undefined)
      await runAgentAt(reachable(url), { token, context, sinceMs, reloads, signal: ended.signal })
  } finally {
    stopping.abort()
  }
  return await node
}

interface Beside extends Pick<Both, 'context' | 'reloads' | 'signal'> {
  readonly token: string | undefined
  readonly sinceMs: number
}

/**
 * Runs the agent once the node is ready. The agent sets no env or zone, so it gets the node's
 * defaults.
 */
async function runAgentAt(url: string, beside: Beside): Promise<void> {
  const { token, context, sinceMs, reloads, signal } = beside
  const { io, env, hostname } = context
  const [{ runAgent }, { RollcallClient }] = await Promise.all([
    import('@rollcall/agent'),
    import('@rollcall/client'),
  ])
  const log = lineLog(io, { json: false })
  const access = { servers: [url], log, ...(url.startsWith('https:') && tlsSettings({}, env)) }
  await using client = new RollcallClient(access)
  while (!(await client.ready())) {
    if (!(await systemClock.sleep(ASK_EVERY_MS, signal))) return
  }
  const tookMs = systemClock.monotonicMs() - sinceMs
  io.out(`server: ready at ${url} in ${(tookMs / 1_000).toFixed(1)} s`)
  await runAgent({
    ...access,
    token,
    tokenFile: setIn(env, 'ROLLCALL_TOKEN_FILE'),
    reloads,
    hostname,
    withArguments: isOn(env, 'ROLLCALL_PUBLISH_ARGUMENTS'),
    networks: setIn(env, 'ROLLCALL_AGENT_NETWORKS'),
    withProgramNames: isOn(env, 'ROLLCALL_PROGRAM_NAMES'),
    signal,
    print: io.out,
    table: (headings, rows) => tableLines(headings, rows, io),
  })
}

/** The terminal shows what the agent finds, so the node logs only warnings by default. */
function quietUnlessSet(flags: ServerFlags, env: Environment): Environment {
  const isSet = 'logLevel' in flags || 'config' in flags || env['ROLLCALL_CONFIG'] !== undefined
  return isSet ? env : { ROLLCALL_LOG_LEVEL: 'warn', ...env }
}

function reachable(announced: string): string {
  const url = new URL(announced)
  url.hostname = LOOPBACK_OF.get(url.hostname) ?? url.hostname
  return url.origin
}
