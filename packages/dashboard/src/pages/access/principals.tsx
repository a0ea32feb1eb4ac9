/**
 * The page that lists the principals of the access file, and the parts that it shares with the page
 * of one principal.
 *
 * @module
 */

import type { LimitUse, PrincipalList, PrincipalView } from '@rollcall/protocol'
import { useMemo, type ReactNode } from 'react'
import { api } from '../../live/connection.ts'
import { useEvery, useRead, type Read } from '../../live/use-read.ts'
import { matcher } from '../../model/filter.ts'
import {
  CONCERNS,
  concernsOf,
  policiesOf,
  textsOfPrincipal,
  type Concern,
} from '../../model/principals.ts'
import { Failure, Filter, Page } from '../../parts/page.tsx'
import { to, type Params } from '../../parts/route.ts'
import { State } from '../../parts/squares.tsx'
import { Table, type Column } from '../../parts/table.tsx'
import { Ago, count, number, size, some } from '../../parts/text.tsx'

/** The polling interval. No stream reports the use of tokens and limits. */
const READ_EVERY_MS = 10_000

const STATES = {
  'expired token': 'down',
  'expiring token': 'warning',
  'unused token': 'out_of_service',
  'limit reached': 'held',
} as const satisfies Record<Concern, string>

const LIMIT_WORDS: Readonly<Record<LimitUse['limit'], string>> = {
  instances: 'instances',
  keyBytes: 'in keys',
  writesPerSecond: 'writes a second',
  watchers: 'watchers',
  persistentInstances: 'persistent instances',
  sessions: 'sessions',
  leases: 'leases',
  groups: 'worker groups',
  shards: 'shards',
  coordinationBytes: 'in queues and groups',
  resourceBytes: 'in namespaces',
  sentinelApps: 'applications with rules',
  sentinelBytes: "in Sentinel's rules",
  searches: 'running searches',
}

const COLUMNS: readonly Column<PrincipalView>[] = [
  {
    title: 'Principal',
    cell: ({ name }) => <a href={to('principal', { name })}>{name}</a>,
    note: credentialsOf,
  },
  { title: 'Policies', cell: (principal) => <bdi>{some(policiesOf(principal))}</bdi> },
  { title: 'State', cell: (principal) => <Summary principal={principal} /> },
  {
    title: 'Limits',
    cell: ({ limits = [] }) => limits.map((use) => <small key={use.limit}>{limitText(use)}</small>),
  },
]

export function usePrincipals(): Read<PrincipalList> {
  return useRead(() => api().principals(), [useEvery(READ_EVERY_MS)])
}

export function PrincipalsPage({ q = '' }: Params): ReactNode {
  const { value: list, error } = usePrincipals()
  const all = list?.principals
  const rows = useMemo(() => all?.filter(matcher(q, textsOfPrincipal)), [all, q])
  const concerns = useMemo(() => all?.flatMap(concernsOf) ?? [], [all])
  if (all?.length === 0) {
    return (
      <Page title="Principals" lead="This node has no access file, or none with principals.">
        <p>
          To give each team its own tokens and rights, start the nodes with{' '}
          <code className="option">--access FILE</code>.
        </p>
        <a href="manual/docs/operate/access.html">How to write an access file</a>
      </Page>
    )
  }
  return (
    <Page
      title="Principals"
      lead={
        all &&
        `The access file has ${count(all.length, 'principal')}. Edit the file to change them.`
      }
      actions={<Filter label="Filter principals" />}
    >
      <Caveats list={list} />
      <div className="legend">
        {CONCERNS.filter((concern) => concerns.includes(concern)).map((concern) => (
          <a key={concern} href={to('principals', { q: concern })}>
            <State state={STATES[concern]}>
              {concern}: {number(concerns.filter((one) => one === concern).length)}
            </State>
          </a>
        ))}
      </div>
      <div className="stacked">
        <Table
          label="Principals"
          rows={{ value: rows, error }}
          columns={COLUMNS}
          keyOf={({ name }) => name}
          empty="No principal matches."
        />
      </div>
    </Page>
  )
}

export function Caveats({ list }: { readonly list: PrincipalList | undefined }): ReactNode {
  return list?.complete === false && <Failure error={{ message: list.caveats.join(' ') }} />
}

/** `12 of 5,000 instances` */
export function limitText({ limit, max, used }: LimitUse): string {
  const amount = limit.endsWith('Bytes') ? size : number
  const start = used === undefined ? 'at most' : `${amount(used)} of`
  const plural = LIMIT_WORDS[limit]
  const isSingular = max === 1 && amount === number
  return `${start} ${amount(max)} ${isSingular ? plural.replace(/(?<=ch)es\b|s\b/, '') : plural}`
}

function credentialsOf({ tokens, claims, certificates, networks }: PrincipalView): string {
  const kinds = { token: tokens, claim: claims, certificate: certificates, network: networks }
  return Object.entries(kinds)
    .flatMap(([noun, { length }]) => (length > 0 ? count(length, noun) : []))
    .join(', ')
}

function Summary({ principal }: { readonly principal: PrincipalView }): ReactNode {
  const lastMs = principal.tokens.reduce((last, { lastUse }) => Math.max(last, lastUse?.at ?? 0), 0)
  return (
    <>
      {concernsOf(principal).map((concern) => (
        <div key={concern}>
          <State state={STATES[concern]}>{concern}</State>
        </div>
      ))}
      {lastMs > 0 && (
        <small>
          a token was used <Ago at={lastMs} />
        </small>
      )}
    </>
  )
}
