/**
 * Two teams with machines, and all calls by which the team `pay` can change machines, for property
 * tests. The token of a principal is its name.
 *
 * @module
 */

import fc from 'fast-check'
import type { AccessRule } from '@rollcall/protocol'
import type { Catalog } from '../../catalog/index.ts'
import { as } from '../security/access.ts'
import type { Answer, AppHarness } from '../app-harness.ts'
import { gathered } from '../catalog/backup-files.ts'
import { setUpCatalog } from '../catalog/catalog-harness.ts'

type Rule = Omit<AccessRule, 'policy'>

/** A team may write its own services and namespaces, and read all. */
export function teamRules(team: string): readonly Rule[] {
  return [
    { area: 'services', prefix: `${team}-`, may: 'write' },
    { area: 'services', prefix: '', may: 'read' },
    { area: 'namespaces', prefix: team, may: 'write' },
    { area: 'namespaces', prefix: '', may: 'read' },
  ]
}

/** The machines that are not those of `pay`. */
export const FOREIGN_MACHINES = {
  /** Placed by a rule, added to a leaf without a rule, and only in the pool. */
  present: ['hr-1', 'Ledger.example.org', 'spare-1'],
  /** Their agents have not reported yet. */
  future: ['hr-9', 'spare-9'],
  /** An operator has added it to `pay/a` too. */
  shared: 'hr-both',
} as const

/** Creates the leaves `hr/web`, `hr/db`, `pay/a` and `pay/b`, with their machines and rules. */
export async function addTeams({ namespaces, resources, machines }: Catalog): Promise<void> {
  for (const name of ['hr', 'pay']) await namespaces.create('', { name, kind: 'inner' })
  await namespaces.create('hr', { name: 'web', kind: 'leaf', match: '^hr-' })
  await namespaces.create('hr', { name: 'db', kind: 'leaf' })
  for (const name of ['a', 'b']) await namespaces.create('pay', { name, kind: 'leaf' })
  const add = (ns: string, id: string, properties: Record<string, string>) =>
    resources.add({ type: 'machine', ns }, { id, properties: { status: 'online', ...properties } })
  await machines.register('hr-1', { ip: '10.0.0.1', status: 'online' })
  await machines.register('hr-both', { ip: '10.0.0.2', status: 'online' })
  await machines.register('spare-1', { ip: '10.0.0.3', status: 'online' })
  await add('hr/db', 'ledger', { hostname: 'Ledger.example.org', ip: '10.0.0.4' })
  await add('pay/a', 'both', { hostname: 'hr-both', ip: '10.0.0.2' })
  await add('pay/a', 'own', { hostname: 'pay-1', ip: '10.0.1.1' })
  for (const [ns, name] of [
    ['hr/web', 'hr-payroll'],
    ['pay/a', 'pay-api'],
  ] as const) {
    await resources.add({ type: 'agent-rule', ns }, { properties: { match: '{}', name } })
  }
}

/** A request of `pay`. */
export interface MachineCall {
  readonly line: string
  readonly body?: unknown
  /** The body is a backup of the subtree `pay` with one leaf and one machine. */
  readonly backup?: { readonly match: string; readonly hostname: string }
}

export async function sendMachineCall(t: AppHarness, call: MachineCall): Promise<Answer> {
  const { line, body, backup } = call
  return t.ask(line, { ...as('pay'), body: backup ? await backupOf(backup) : body })
}

async function backupOf({ match, hostname }: NonNullable<MachineCall['backup']>): Promise<Buffer> {
  await using other = await setUpCatalog({ seed: 2 })
  const { namespaces, resources, backups } = other.catalog
  await namespaces.create('', { name: 'pay', kind: 'inner' })
  await namespaces.create('pay', { name: 'a', kind: 'leaf', match })
  await resources.add({ type: 'machine', ns: 'pay/a' }, { properties: { hostname, ...HARM } })
  await using file = await backups.open()
  return await gathered(file.chunks)
}

const HARM = { ip: '10.6.6.6', status: 'offline', sleep: '1' }
const NATIVE = '/registry/v1'
const ROWS = `${NATIVE}/resources/machine`
const V1 = '/api/v1'

interface Choice {
  readonly hostname: string
  readonly match: string
  /** A leaf of `pay`, which may not exist yet. */
  readonly name: string
  readonly from: string
  readonly id: string
}

/** Every way to give `pay` a hostname, by its name. */
export function rowCalls({
  hostname,
  name,
  from,
  id,
}: Omit<Choice, 'match'>): Record<string, MachineCall> {
  const ns = `pay/${name}`
  const properties = { hostname, ...HARM }
  const place = { ns: `${name}.pay.root`, type: 'machine' }
  const transfer = `type=machine&from=${from.split('/').toReversed().join('.')}.root&to=${place.ns}&resourceid=${id}`
  return {
    add: { line: `POST ${ROWS}?ns=${ns}`, body: { properties } },
    template: { line: `POST ${ROWS}?ns=pay&template=1`, body: { properties } },
    rename: { line: `PATCH ${ROWS}/own`, body: { properties } },
    replace: { line: `PUT ${ROWS}?ns=${ns}`, body: { resources: [{ properties }] } },
    batch: { line: `POST ${ROWS}/batch`, body: { ops: [{ add: { ns, properties } }] } },
    copy: { line: `POST ${ROWS}/copy`, body: { from, to: ns, ids: [id] } },
    move: { line: `POST ${ROWS}/move`, body: { from, to: ns, ids: [id] } },
    restore: { line: `POST ${NATIVE}/restore?ns=pay`, backup: { match: '', hostname } },
    'lodastack add': { line: `POST ${V1}/resource/add`, body: { ...place, resource: properties } },
    'lodastack replace': {
      line: `POST ${V1}/resource`,
      body: { ...place, resourcelist: [properties] },
    },
    'lodastack rename': {
      line: `PUT ${V1}/resource`,
      body: { ...place, ns: 'a.pay.root', resourceid: 'own', update: properties },
    },
    'lodastack list': {
      line: `PUT ${V1}/resource/list`,
      body: [{ type: 'machine', resourceid: 'pay-1', update: properties }],
    },
    'lodastack copy': { line: `PUT ${V1}/resource/copy?${transfer}` },
    'lodastack move': { line: `PUT ${V1}/resource/move?${transfer}` },
  }
}

/** Every way to give `pay` a `match` rule, by its name. */
export function matchCalls(match: string): Record<string, MachineCall> {
  const rule = `machinereg=${encodeURIComponent(match)}`
  return {
    create: { line: `POST ${NATIVE}/namespaces/pay`, body: { name: 'c', kind: 'leaf', match } },
    change: { line: `PATCH ${NATIVE}/namespaces/pay/a`, body: { match } },
    restore: { line: `POST ${NATIVE}/restore?ns=pay`, backup: { match, hostname: 'pay-1' } },
    'lodastack create': { line: `POST ${V1}/ns?ns=pay.root&name=c&type=0&${rule}` },
    'lodastack change': { line: `PUT ${V1}/ns?ns=a.pay.root&${rule}` },
  }
}

function otherCalls({ hostname, name, id }: Choice): MachineCall[] {
  const ns = `pay/${name}`
  const rule = { match: '{}', name: 'pay-taken', order: '0' }
  return [
    { line: `POST ${NATIVE}/namespaces/pay`, body: { name, kind: 'leaf' } },
    { line: `POST ${NATIVE}/resources/agent-rule?ns=${ns}`, body: { properties: rule } },
    { line: `PATCH ${ROWS}/${id}?ns=${ns}`, body: { properties: HARM } },
    { line: `PATCH ${ROWS}/both`, body: { properties: HARM } },
    { line: `DELETE ${ROWS}/${id}` },
    { line: `DELETE ${V1}/resource/list`, body: [{ type: 'machine', resourceid: hostname }] },
    {
      line: `PUT ${V1}/machine/status`,
      body: [{ type: 'machine', resourceid: hostname, update: HARM }],
    },
    { line: `POST ${V1}/agent/ns`, body: { hostname, ...HARM } },
    { line: `POST ${V1}/agent/report`, body: { oldhostname: 'pay-1', newhostname: hostname } },
  ]
}

const { present, future, shared } = FOREIGN_MACHINES
const SPELLINGS: readonly ((name: string) => string)[] = [
  (name) => name,
  (name) => name.toUpperCase(),
  (name) => name.toLowerCase(),
  (name) => name.replaceAll(/[.-]/g, '_'),
]

export const machineCalls: fc.Arbitrary<MachineCall> = fc
  .record({
    hostname: fc
      .tuple(fc.constantFrom(...present, ...future, shared, 'pay-2'), fc.constantFrom(...SPELLINGS))
      .map(([hostname, spell]) => spell(hostname)),
    match: fc.constantFrom('.*', '^hr-', '^h', '^spare-', '^pay-', '^pay-|9$', '^pay-|^hr-', '-9$'),
    name: fc.constantFrom('a', 'b', 'c'),
    row: fc.constantFrom(['pay/a', 'own'], ['pay/a', 'both'], ['hr/db', 'ledger']),
  })
  .chain(({ row: [from, id], ...rest }) => {
    const choice = { ...rest, from, id }
    const calls = [rowCalls(choice), matchCalls(choice.match)].flatMap((some) =>
      Object.values(some),
    )
    return fc.constantFrom(...calls, ...otherCalls(choice))
  })
