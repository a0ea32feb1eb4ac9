/**
 * The applications of Alibaba Sentinel: their machines, rules, resources and metrics.
 *
 * @module
 */

import { Type, type Static } from 'typebox'
import { SUBJECT_FIELDS } from '../access/subject.ts'
import { closedObject, Field, Optional, pageOf } from '../schemas.ts'

export const SENTINEL_RULE_KINDS = [
  'flow',
  'degrade',
  'system',
  'authority',
  'param',
  'gateway',
  'api',
] as const
export type SentinelRuleKind = (typeof SENTINEL_RULE_KINDS)[number]

/** Whether only gateways use this kind of rule. These are gateway flow rules and API groups. */
export function isGatewayKind(kind: SentinelRuleKind): boolean {
  return kind === 'gateway' || kind === 'api'
}

/** One rule in Sentinel's own format. */
export type SentinelRule = Readonly<Record<string, unknown>>

const DELIVERY_STATES = ['current', 'pending', 'failed', 'not_called', 'unhealthy'] as const
export type DeliveryState = (typeof DELIVERY_STATES)[number]

const Kind = Type.Enum([...SENTINEL_RULE_KINDS])
const Rule = Type.Record(Type.String(), Type.Unknown(), {
  examples: [{ resource: 'checkout', count: 5 }],
})
const Rules = Field.Array(Rule, "The rules, in Sentinel's own format.")
const IfRevision = Optional.Integer({
  minimum: 0,
  maximum: Number.MAX_SAFE_INTEGER,
  description: 'Write only if the rules have this revision; 0: only if none are stored.',
})
export const MachineId = Field.String('`IP:PORT`.')

export const SentinelRules = Type.Object({
  app: Type.String(),
  kind: Kind,
  revision: Field.Integer('0 if no rules are stored; the machines then keep their own rules.'),
  rules: Rules,
})
export type SentinelRules = Static<typeof SentinelRules>

export const SentinelRulesBody = closedObject({ rules: Rules, ifRevision: IfRevision })

export const SentinelRollbackBody = closedObject(
  {
    revision: Optional.Integer({
      minimum: 1,
      description:
        'The revision of the version to restore. Default: the version before the current one.',
    }),
    ifRevision: IfRevision,
  },
  { examples: [{}] },
)

export const SentinelRulesHistory = Type.Object({
  app: Type.String(),
  kind: Kind,
  versions: Type.Array(
    Type.Object({
      revision: Type.Integer(),
      at: Field.Integer('Epoch milliseconds; 0 if the time was not kept.'),
      principal: Optional.String(),
      ...SUBJECT_FIELDS,
      rules: Type.Optional(Rules),
    }),
    { description: 'Newest first. A version without `rules` is a removal.' },
  ),
})
export type SentinelRulesHistory = Static<typeof SentinelRulesHistory>

export const SentinelAdoptBody = closedObject(
  {
    machine: Optional.String(
      'The machine whose rules to store, as `IP:PORT`. Default: a healthy machine.',
    ),
    kinds: Optional.Array(Kind, {
      description:
        'The kinds of rules to store. Default: every kind of which the machine has rules.',
    }),
    replace: Optional.Boolean('If true, also replace the kinds of rules that are already stored.'),
  },
  { examples: [{}] },
)
export type SentinelAdoptBody = Static<typeof SentinelAdoptBody>

export const SentinelAdoption = Type.Object({
  machine: MachineId,
  adopted: Type.Array(SentinelRules),
  skipped: Type.Array(
    Type.Object({
      kind: Kind,
      reason: Type.String(),
      failed: Field.Boolean(
        'True if the machine may have rules of this kind that could not be read or stored.',
      ),
    }),
  ),
})
export type SentinelAdoption = Static<typeof SentinelAdoption>

export const SentinelHeldRules = Type.Object({ machine: MachineId, rules: Rules })
export type SentinelHeldRules = Static<typeof SentinelHeldRules>

export const SentinelRemoval = Type.Object({
  app: Type.String(),
  removed: Field.Array(MachineId, 'The machines that this request has removed.'),
})
export type SentinelRemoval = Static<typeof SentinelRemoval>

export const SentinelAppList = pageOf({
  apps: Type.Array(
    Type.Object({
      app: Type.String(),
      machines: Type.Integer(),
      healthy: Type.Integer(),
      kinds: Type.Array(Kind, { description: 'The kinds of rules that are stored.' }),
      matches: Optional.Array(Type.Object({ id: MachineId, hostname: Type.String() }), {
        description:
          'Up to five machines that match `search`. Omitted if the name of the application itself contains all the words.',
      }),
    }),
  ),
})
export type SentinelAppList = Static<typeof SentinelAppList>

export const SentinelMachine = Type.Object({
  id: MachineId,
  hostname: Type.String(),
  version: Field.String('The version of Sentinel that the machine runs.'),
  gateway: Optional.Boolean('True if the machine reports that it is a gateway.'),
  healthy: Type.Boolean(),
  lastHeartbeatAt: Field.Integer('Epoch milliseconds.'),
  node: Optional.String('The node that calls this machine.'),
  callableFrom: Optional.String(
    'From where a fetcher may call this machine: `*` for anywhere, or a host name if only that host may call it, as with a loopback address. Absent unless `node` may call the machine.',
  ),
  delivery: Type.Enum([...DELIVERY_STATES], {
    description: 'Whether the machine has the stored rules.',
  }),
  reason: Optional.String(
    'Why `delivery` is not `current`, or why some rules do not apply to the machine.',
  ),
})
export type SentinelMachine = Static<typeof SentinelMachine>

const SentinelNotice = Type.Object({
  kind: Kind,
  level: Type.Enum(['warning', 'info']),
  message: Type.String(),
})
export type SentinelNotice = Static<typeof SentinelNotice>

export const SentinelApp = Type.Object({
  app: Type.String(),
  rules: Type.Array(Type.Object({ kind: Kind, revision: Type.Integer(), count: Type.Integer() }), {
    description: 'The kinds of rules that are stored.',
  }),
  machines: Type.Array(SentinelMachine),
  notices: Optional.Array(SentinelNotice, {
    description:
      'What else decides how the stored rules act: a token server, or another source of rules. Omitted if there is nothing to say.',
  }),
})
export type SentinelApp = Static<typeof SentinelApp>

export const Missing = Type.Array(
  Type.Object({
    machine: MachineId,
    reason: Type.String(),
    sharedLog: Optional.Boolean(
      'True if the machine answers, but probably with the metric log of another process.',
    ),
  }),
  { description: 'Healthy machines whose data is missing from this answer, or is inexact.' },
)

export const SentinelResources = Type.Object({
  app: Type.String(),
  resources: Type.Array(
    Type.Object({
      resource: Type.String(),
      machines: Field.Integer('How many of the queried machines know this resource.'),
    }),
    { description: 'Sorted by name.' },
  ),
  total: Field.Integer('How many resources match, including those beyond `limit`.'),
  missing: Missing,
})
export type SentinelResources = Static<typeof SentinelResources>

export const SentinelPoint = Type.Object({
  at: Field.Integer('Epoch milliseconds at which the second or step starts.'),
  passed: Type.Integer(),
  blocked: Type.Integer(),
  failed: Type.Integer(),
  completed: Optional.Integer({
    description:
      'The calls that ended in this second or step, which may have passed earlier. Use it as the weight of `responseMs`. Nodes before 0.9.0 omit it.',
  }),
  responseMs: Type.Number({
    description: 'The mean response time of the calls that ended in this second or step.',
  }),
})
export type SentinelPoint = Static<typeof SentinelPoint>

export const SentinelMetrics = Type.Object({
  app: Type.String(),
  from: Field.Integer('Epoch milliseconds.'),
  to: Field.Integer('Epoch milliseconds; exclusive.'),
  resources: Type.Array(
    Type.Object({
      resource: Type.String(),
      points: Type.Array(SentinelPoint, {
        description: 'One point for each second that had calls.',
      }),
    }),
    { description: 'Sorted by the number of passed and blocked calls, highest first.' },
  ),
  total: Field.Integer('How many resources match, including those beyond `limit`.'),
  machines: Field.Integer(
    'The number of healthy machines whose calls are completely included in the sums.',
  ),
  missing: Missing,
  stopped: Optional.Array(MachineId, {
    description:
      'Machines that have stopped since `from`, and whose calls are not in the sums. Omitted if there are none.',
  }),
})
export type SentinelMetrics = Static<typeof SentinelMetrics>

const Steps = Type.Array(SentinelPoint, {
  description:
    'One point for each step that had calls, oldest first. `at` is the start of the step.',
})

/** In a history, this name stands for the resources beyond a limit. */
export const SENTINEL_OTHER_RESOURCES = '__other__'

export const SentinelHistory = Type.Object({
  app: Type.String(),
  source: Type.Enum(['folder', 'query', 'none'], {
    description:
      'The source from which the node reads the stored metrics. With `none`, all lists are empty.',
  }),
  from: Field.Integer('Epoch milliseconds; a multiple of `stepMs`.'),
  to: Field.Integer(
    'The exclusive end of the range, in epoch milliseconds; a multiple of `stepMs`. The last step may still be in progress.',
  ),
  stepMs: Type.Integer(),
  points: Steps,
  resources: Type.Array(Type.Object({ resource: Type.String(), points: Steps }), {
    description:
      'Sorted by the number of passed and blocked calls, highest first. The top-level `points` is the sum over all matching resources, including those beyond `limit`.',
  }),
  total: Field.Integer('How many resources match, including those beyond `limit`.'),
  changes: Type.Array(
    Type.Object({
      at: Field.Integer('Epoch milliseconds.'),
      kind: Kind,
      revision: Type.Integer(),
      principal: Optional.String(),
      resources: Type.Array(Type.String(), {
        description:
          'The resources whose rules changed. Empty if the change concerns the whole application.',
      }),
    }),
    { description: 'The changes of rules in the range, oldest first.' },
  ),
  lostSeconds: Field.Integer(
    'The number of seconds of metrics that the fetchers could not read, summed over all machines.',
  ),
  incomplete: Optional.String('Why the sums are not complete yet.'),
})
export type SentinelHistory = Static<typeof SentinelHistory>
