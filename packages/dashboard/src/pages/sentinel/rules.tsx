/**
 * The rules of an application, kind by kind.
 *
 * @module
 */

import { useState, type ReactNode } from 'react'
import {
  isGatewayKind,
  SENTINEL_RULE_KINDS,
  sentinelNameWarnings,
  type SentinelApp,
  type SentinelRule,
  type SentinelRuleKind,
  type SentinelRules,
} from '@rollcall/protocol'
import { useMay, writing } from '../../live/identity.ts'
import { adoptRules, deleteRules, putRules, readHeld } from '../../live/sentinel.ts'
import { useEvery, useRead } from '../../live/use-read.ts'
import { matcher } from '../../model/filter.ts'
import { resourceOf } from '../../model/rule-form.ts'
import { KIND_NAMES, ruleSentence } from '../../model/rule-sentence.ts'
import { Action } from '../../parts/action.tsx'
import { to } from '../../parts/route.ts'
import { Table, type Column } from '../../parts/table.tsx'
import { count, quoted } from '../../parts/text.tsx'
import type { TabProps } from './cards.tsx'
import { AddRule, editRule } from './editor.tsx'
import { openHistory } from './history.tsx'

type Row = readonly [index: number, rule: SentinelRule]

const TITLES: Readonly<Record<SentinelRuleKind, string>> = {
  flow: 'Flow rules',
  degrade: 'Circuit breakers',
  system: 'System rules',
  authority: 'Authority rules',
  param: 'Parameter rules',
  gateway: 'Gateway rules',
  api: 'API groups',
}
const HELD_MS = 10_000
const KEEP = 'keep them'
const GATEWAY_KINDS = SENTINEL_RULE_KINDS.filter(isGatewayKind)
const COMMON_KINDS = SENTINEL_RULE_KINDS.filter((kind) => !isGatewayKind(kind))

/**
 * The tab with an application's rules. The user can also reveal the gateway rules manually, because
 * an application may have no machines yet, and a gateway need not report its type.
 */
export function Rules({
  app,
  q,
  stored,
  machines,
}: TabProps & Pick<SentinelApp, 'machines'>): ReactNode {
  const hasGateway = machines.some(({ gateway }) => gateway)
  const mayAsk = machines.some(({ callableFrom }) => callableFrom !== undefined)
  const [isAsked, setAsked] = useState(false)
  const mayWrite = useMay()(writing('sentinel', app))
  const isGateway = hasGateway || isAsked || stored.some(({ kind }) => isGatewayKind(kind))
  return (
    <>
      <div className="actions">
        <Adopt app={app} />
        {mayWrite && !isGateway && (
          <button onClick={() => setAsked(true)}>Show the rules of gateways</button>
        )}
      </div>
      {[...(isGateway ? GATEWAY_KINDS : []), ...COMMON_KINDS].map((kind) => (
        <Kind
          key={kind}
          {...{ q, mayAsk }}
          base={stored.find((one) => one.kind === kind) ?? { app, kind, revision: 0, rules: [] }}
        />
      ))}
    </>
  )
}

interface KindProps {
  readonly base: SentinelRules
  readonly q: string
  /** Whether a node can call one of the application's machines, to ask for its rules. */
  readonly mayAsk: boolean
}

/** Shows the stored rules of a kind or, if none are stored, those that a machine has. */
function Kind({ base, q, mayAsk }: KindProps): ReactNode {
  const { app, kind, revision } = base
  const asks = mayAsk && revision === 0
  const read = useRead(async () => (asks ? readHeld(base) : undefined), [asks, useEvery(HELD_MS)])
  const { value: held, error } = asks ? read : {}
  const { rules } = held ?? base
  const name = KIND_NAMES[kind]
  const title = TITLES[kind]
  const mayWrite = useMay()(writing('sentinel', app))
  const matches = matcher<Row>(q, ([, rule]) => [resourceOf(rule), ruleSentence(kind, rule)])
  const none =
    revision === 0
      ? `None are stored, so machines keep their own. ${held ? `${held.machine} has none.` : (error?.message ?? '')}`
      : 'The stored list is empty, so machines have none.'
  return (
    <section aria-label={title}>
      <div className="titled">
        <h2>{title}</h2>
        <button onClick={() => openHistory({ app, kind })}>History</button>
        {revision > 0 && (
          <Action
            needs={writing('sentinel', app)}
            label="Stop managing"
            effect={`This deletes ${count(rules.length, `stored ${name}`)}. Running machines keep their current rules. After a restart, a machine has only its own rules.`}
            run={(_, attempt) => deleteRules(base, attempt)}
            done={`Rollcall no longer sends ${name}s.`}
          />
        )}
        <AddRule {...{ app, kind }} label={`Add ${name}`} />
      </div>
      {held && rules.length > 0 && (
        <p className="soft">
          None are stored. These are the own rules of {held.machine}, for example from a data source
          or its code. Storing a rule replaces them.
        </p>
      )}
      <Table
        label={title}
        rows={{ value: [...rules.entries()].filter(matches) }}
        columns={columnsOf(base).slice(
          kind === 'system' ? 1 : 0,
          mayWrite && !held ? undefined : -1,
        )}
        keyOf={([index]) => index}
        empty={rules.length > 0 ? 'No rule matches.' : none}
        isOrderFixed
      />
    </section>
  )
}

function columnsOf(base: SentinelRules): Column<Row>[] {
  const { app, kind, rules } = base
  return [
    {
      title: 'Resource',
      width: 'max(8rem, 22vw)',
      cell: ([, rule]) => (
        <a href={to('application', { name: app, resource: resourceOf(rule) })}>
          {resourceOf(rule)}
        </a>
      ),
    },
    {
      title: 'Effect',
      cell: ([, rule]) => ruleSentence(kind, rule),
      note: ([, rule]) =>
        sentinelNameWarnings(kind, rule).map(({ field, message }) => (
          <p key={field} className="caution">
            {message}
          </p>
        )),
    },
    {
      title: 'Change',
      width: 'min(10rem, 25vw)',
      look: 'end',
      cell: ([index, rule]) => (
        <div className="actions">
          <button onClick={() => editRule(base, index)}>Edit</button>
          <Action
            needs={writing('sentinel', app)}
            label="Delete"
            effect={`This removes ${kind === 'api' ? 'the API group' : `a ${KIND_NAMES[kind]} of`} ${resourceOf(rule) ? quoted(resourceOf(rule)) : 'the application'} from all machines: ${ruleSentence(kind, rule)}.`}
            run={(_, attempt) => putRules(base, rules.toSpliced(index, 1), attempt)}
            done={`Deleted the ${KIND_NAMES[kind]}.`}
          />
        </div>
      ),
    },
  ]
}

function Adopt({ app }: { readonly app: string }): ReactNode {
  return (
    <Action
      needs={writing('sentinel', app)}
      label="Adopt the rules of a machine"
      effect="This stores the rules that one running machine has, and sends them to all the others."
      fields={[
        { label: 'Machine (IP:PORT)', example: 'any healthy one' },
        { label: 'Kinds that are already stored', kind: [KEEP, 'replace them'] },
      ]}
      run={async ([typed = '', stored]) => {
        const machine = typed.trim()
        const body = { ...(machine && { machine }), replace: stored !== KEEP }
        const { adopted, skipped, machine: from } = await adoptRules(app, body)
        const amounts = adopted.map(({ kind, rules }) => count(rules.length, KIND_NAMES[kind]))
        return [
          `Adopted ${amounts.join(', ') || 'no rules'} from ${from}.`,
          ...Array.from(new Set(skipped.map(({ reason }) => reason)), (reason) => {
            const kinds = skipped.filter((one) => one.reason === reason)
            return `Skipped ${kinds.map(({ kind }) => `${KIND_NAMES[kind]}s`).join(', ')}: ${reason}.`
          }),
        ].join(' ')
      }}
    />
  )
}
