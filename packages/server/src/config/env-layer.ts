/**
 * Reads the environment: variables that start with `ROLLCALL_`.
 *
 * @module
 */

import { CONFIG_FILE_OPTION, ENV_PREFIX, FIELDS } from './fields.ts'
import { nearKey, unknownKey, type Layer, type RawSetting } from './layer.ts'

export type Environment = Readonly<Record<string, string | undefined>>

/** Variables that are not options of a node: the name of the file, and the options of client commands. */
const NOT_OPTIONS: ReadonlySet<string> = new Set([
  CONFIG_FILE_OPTION.envName,
  ...[
    'SERVER',
    'JSON',
    'TIMEOUT',
    'CONSUMER',
    'AGENT_CONFIG',
    'AGENT_NETWORKS',
    'PROGRAM_NAMES',
    'PUBLISH_ARGUMENTS',
    'TOKEN_FILE',
    'CA',
    'CLIENT_CERT',
    'CLIENT_KEY',
  ].map((name) => ENV_PREFIX + name),
])

/** Variables that `rollcall lock`, the agent and others give to the programs that they run. */
const OF_SUPERVISOR =
  /^ROLLCALL_(LOCK_TOKEN|LEADER_TOKEN|LEASE|SHARD(_PAYLOAD|_TOKEN|_CHECKPOINT)?|CHECK_(ADDRESS|PORT|PID))$/

// Kubernetes sets these variables in every pod, for every service. A service named `rollcall` must not prevent the start.
const SERVICE_LINK =
  /^ROLLCALL_(\w+_)?(SERVICE_HOST|SERVICE_PORT(_\w+)?|PORT(_\d+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?)?)$/

/** Reads the variables of a node. An unknown variable is a problem, since it is most likely a typing error. */
export function envLayer(env: Environment): Layer {
  const settings: RawSetting[] = []
  const problems: string[] = []
  for (const [name, raw] of Object.entries(env)) {
    if (raw === undefined || !name.startsWith(ENV_PREFIX) || NOT_OPTIONS.has(name)) continue
    if (OF_SUPERVISOR.test(name)) continue
    const field = FIELDS.find(({ envName }) => envName === name)
    if (field !== undefined) settings.push({ field, raw, label: name })
    else if (!SERVICE_LINK.test(name)) problems.push(unknownKey(name, nearVariable(name)))
  }
  return { origin: 'env', settings, problems }
}

function nearVariable(name: string): string | undefined {
  const key = nearKey(name.slice(ENV_PREFIX.length))
  return FIELDS.find((field) => field.key === key)?.envName
}
