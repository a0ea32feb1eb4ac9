import { Prober } from '@rollcall/checks'
import { invariant, seededRandom, silentLog } from '@rollcall/runtime'
import { checksOfNode } from '../../consul/index.ts'
import {
  CallingNodes,
  PersistentInstances,
  type CallingNodesOptions,
  type PersistentOptions,
} from '../../bridges/index.ts'
import type { Catalog } from '../../catalog/index.ts'
import { CallRule, type CallSettings } from '../../security/index.ts'

/** A node that listens on `127.0.0.1:7070` of the machine `here`, which also has `10.0.0.1`. */
export const CALL_SETTINGS: CallSettings = {
  networks: [],
  trustedProxies: [],
  listensOnlyOnLoopback: true,
  machine: 'here',
  ownAddresses: ['10.0.0.1'],
  registry: [{ host: '127.0.0.1', port: 7070 }],
}

type Required = Pick<PersistentOptions, 'instances' | 'clock'> &
  Pick<CallingNodesOptions, 'cluster'> & { readonly catalog: Catalog }

/** Creates the bridge with the default settings. It does not run yet, and knows no host names. */
export function createPersistent(
  options: Required & Partial<PersistentOptions>,
): PersistentInstances {
  const rule = new CallRule(CALL_SETTINGS)
  return new PersistentInstances({
    nodes: new CallingNodes({ ...options, machine: CALL_SETTINGS.machine }),
    rule: () => rule,
    checksOfNode,
    prober: new Prober(options.clock),
    addressesOf: () => Promise.resolve([]),
    definitionsMax: 100,
    socketsMax: 100,
    onCheck: () => {},
    random: seededRandom(1),
    log: silentLog,
    ...options,
  })
}

export interface ScriptedTargets extends Pick<Prober, 'probe'> {
  /** The ports whose checks fail. */
  readonly failing: Set<number>
  /** The ports that do not answer. */
  readonly silent: Set<number>
  /** The addresses of host names. */
  readonly names: Map<string, string>
  /** The port of each check that the rule has allowed. */
  readonly called: number[]
}

/** Answers checks without a connection. */
export function scriptedTargets(): ScriptedTargets {
  const targets: ScriptedTargets = {
    failing: new Set(),
    silent: new Set(),
    names: new Map(),
    called: [],
    probe({ subject }, { refusal } = {}) {
      invariant(subject.kind !== 'command', 'nodes run no commands')
      const { host, port } = subject
      const refused = refusal?.(targets.names.get(host) ?? host, port)
      if (refused === undefined) targets.called.push(port)
      const isClosed = targets.failing.has(port)
      const silence = targets.silent.has(port) ? 'no answer (EHOSTUNREACH)' : undefined
      const reason = refused ?? (isClosed ? `port ${port} is closed` : silence)
      return Promise.resolve(reason === undefined ? undefined : { reason, isClosed })
    },
  }
  return targets
}
