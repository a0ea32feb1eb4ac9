/**
 * One principal: its rules, what identifies it, and its limits.
 *
 * @module
 */

import { originalName, type PrincipalView, type TokenView } from '@rollcall/protocol'
import type { ReactNode } from 'react'
import { localTime } from '../../model/audit.ts'
import { claimText, isReached, usesOf } from '../../model/principals.ts'
import { AuditLink } from '../../parts/audit-link.tsx'
import { Card, CommandCard, Page } from '../../parts/page.tsx'
import { to, type Params } from '../../parts/route.ts'
import { State } from '../../parts/squares.tsx'
import { Table, type Column } from '../../parts/table.tsx'
import { Ago, Command, count } from '../../parts/text.tsx'
import { Caveats, limitText, usePrincipals } from './principals.tsx'

const TOKEN_STATES = { valid: 'up', expiring: 'warning', expired: 'down' } as const

const TOKENS: readonly Column<TokenView>[] = [
  {
    title: 'Token',
    width: '28%',
    cell: ({ name }) => name !== undefined && <b>{name}</b>,
    note: ({ id }) => `sha256:${id}…`,
  },
  {
    title: 'State',
    cell: ({ state }) => <State state={TOKEN_STATES[state]}>{state}</State>,
    note: ({ state, expiresAt }) =>
      expiresAt === undefined
        ? 'does not expire'
        : `${state === 'expired' ? 'since' : 'until'} ${dateText(expiresAt)}`,
  },
  { title: 'Last use', width: '40%', cell: (token) => <LastUse token={token} /> },
]

const RULES: readonly Column<PrincipalView['rules'][number]>[] = [
  { title: 'May', width: '4.5rem', cell: ({ may }) => may },
  { title: 'Area', width: '7.5rem', cell: ({ area }) => area },
  {
    title: 'Prefix',
    cell: ({ area, prefix, env, policy }) => (
      <>
        {prefix === '' ? (
          'all names'
        ) : (
          <code>{area === 'services' ? originalName(prefix) : prefix}</code>
        )}
        {env !== undefined && ` in ${originalName(env)}`}
        <small>
          policy <bdi>{policy}</bdi>
        </small>
      </>
    ),
  },
]

export function PrincipalPage({ name = '' }: Params): ReactNode {
  const { value: list, error } = usePrincipals()
  const principal = list?.principals.find((one) => one.name === name)
  const lead = principal
    ? `It has ${count(principal.rules.length, 'rule')}. Edit the access file to change it.`
    : 'The access file has no such principal.'
  return (
    <Page
      title={name}
      above={<a href={to('principals')}>Principals</a>}
      lead={list && lead}
      error={error}
      actions={<AuditLink principal={name} />}
      aside={principal && <Aside principal={principal} />}
    >
      {principal && (
        <>
          <Caveats list={list} />
          <h2>Tokens</h2>
          <div className="stacked">
            <Table
              label="Tokens"
              rows={{ value: principal.tokens }}
              columns={TOKENS}
              empty="The access file has no token for it."
            />
          </div>
          <h2>Rules</h2>
          <Table
            label="Rules"
            rows={{ value: principal.rules }}
            columns={RULES}
            empty="It has no rules, so it may do nothing."
          />
        </>
      )}
    </Page>
  )
}

function Aside({ principal }: { readonly principal: PrincipalView }): ReactNode {
  const { name, claims, certificates, networks } = principal
  const limits = usesOf(principal)
  const lists = { Claims: claims.map(claimText), Certificates: certificates, Networks: networks }
  return (
    <>
      <Card title="Limits">
        {limits.map((use) => (
          <p key={use.limit} className="use">
            {isReached(use) ? <State state="held">{limitText(use)}</State> : limitText(use)}
            <meter
              aria-hidden
              value={use.used ?? 0}
              max={use.max}
              high={0.9 * use.max}
              optimum={0}
            />
          </p>
        ))}
        <p className="soft">
          {limits.length > 0
            ? 'Writes and watchers are counted on this node only.'
            : 'It has no limits.'}
        </p>
      </Card>
      {Object.entries(lists).map(
        ([title, texts]) =>
          texts.length > 0 && (
            <Card key={title} title={title}>
              {texts.map((text, at) => (
                <p key={at}>
                  <code>{text}</code>
                </p>
              ))}
            </Card>
          ),
      )}
      <CommandCard>
        <Command verb="access tokens --principal" args={[name]} />
      </CommandCard>
    </>
  )
}

function LastUse({ token }: { readonly token: TokenView }): ReactNode {
  const { lastUse, lastRefusal, unusedSince } = token
  const unused = unusedSince === undefined ? 'use unknown' : `unused since ${dateText(unusedSince)}`
  return (
    <>
      {lastUse ? <Sighting verb="used" {...lastUse} /> : unused}
      {lastRefusal && <Sighting verb="refused" {...lastRefusal} />}
    </>
  )
}

function Sighting(props: NonNullable<TokenView['lastUse']> & { readonly verb: string }): ReactNode {
  const { verb, at, node, address } = props
  return (
    <div>
      {verb} <Ago at={at} />
      <small>
        on {node}
        {address !== undefined && ` from ${address}`}
      </small>
    </div>
  )
}

function dateText(atMs: number): string {
  return localTime(atMs).replace('T', ' ').slice(0, -3)
}
