/**
 * Reads the service of a request, and turns it into a definition. Pure.
 *
 * @module
 */

import { isIP } from 'node:net'
import { HOST_NAME_PATTERN, invalidArgument, isLoopback, LIMITS } from '@rollcall/protocol'
import type { PersistentBody } from '../../operations/index.ts'
import { foreignFact } from '../shared/foreign-fact.ts'
import { nameIn } from '../shared/foreign-names.ts'
import { unsupported } from './answers.ts'
import { checkIn, isEmpty, textIn, type WantedCheck } from './check-body.ts'
import type { Fields } from './fields.ts'
import { addressIn, type Registration } from './registration.ts'

export interface WantedService {
  /** The stored name. */
  readonly service: string
  readonly kept: Pick<
    Registration,
    'id' | 'address' | 'port' | 'tagged' | 'warningWeight' | 'tagOverride'
  >
  readonly facts: Pick<PersistentBody, 'tags' | 'metadata' | 'weight'>
}

const HOST_NAME = new RegExp(HOST_NAME_PATTERN)
const PORT_MAX = 65_535
const ID_MAX_LENGTH = 256

/** `nameField`: the agent API calls it `Name`, and the catalog `Service`. Throws `invalid_argument`. */
export function serviceIn(fields: Fields, nameField: 'Name' | 'Service'): WantedService {
  refuseLacking(fields)
  const name = textIn(fields, nameField)
  if (name === undefined) throw invalidArgument(`Missing service name; set ${nameField}.`)
  const service = nameIn('The service name', name)
  const id = textIn(fields, 'ID') ?? name
  if (id.length > ID_MAX_LENGTH || /\p{Cs}/u.test(id)) {
    throw invalidArgument(`ID must be a text of at most ${ID_MAX_LENGTH} characters.`)
  }
  const address = textIn(fields, 'Address')
  if (address !== undefined && ['0.0.0.0', '::', '[::]'].includes(address)) {
    throw invalidArgument('Invalid service address; omit Address, or give one that clients reach.')
  }
  const port = fields.integer('Port') ?? 0
  if (port < 0 || port > PORT_MAX) throw invalidArgument(`Port must be from 0 to ${PORT_MAX}.`)
  const { weight, warningWeight } = weightsIn(fields.object('Weights'))
  const tagged = taggedIn(fields)
  const kept = {
    id,
    ...(address !== undefined && { address }),
    ...(port > 0 && { port }),
    ...(tagged && { tagged }),
    ...(warningWeight !== 1 && { warningWeight }),
    ...(fields.flag('EnableTagOverride') === true && { tagOverride: true }),
  }
  const tags = fields.texts('Tags')?.filter((tag) => tag !== '') ?? []
  return { service, kept, facts: { tags, metadata: fields.textMap('Meta') ?? {}, weight } }
}

/** Reads `Check` and `Checks` of `agent/service/register`, which numbers several checks from 1. */
export function checksIn(fields: Fields, serviceId: string): WantedCheck[] {
  const single = fields.object('Check')
  const given = [...(single ? [single] : []), ...(fields.objects('Checks') ?? [])]
  const checks = given.flatMap((check) => checkIn(check, '') ?? [])
  return checks.map(({ kept, called, reported }, at) => {
    const numbered = `service:${serviceId}${checks.length > 1 ? `:${at + 1}` : ''}`
    const key = kept.id === '' ? numbered : kept.id
    return {
      kept: { ...kept, id: key },
      called: called && { ...called, key },
      reported: reported && { ...reported, key },
    }
  })
}

export function refuseNamespaces(fields: Fields): void {
  for (const name of ['Namespace', 'Partition']) {
    if (['', 'default'].includes(fields.text(name) ?? '')) continue
    throw unsupported("Consul's namespaces and partitions", `omit ${name}`)
  }
}

export function definitionOf(
  facts: WantedService['facts'],
  { checks: _checks, ...registration }: Registration,
  checks: readonly WantedCheck[],
): PersistentBody {
  const kept = checks.map((check) => check.kept)
  const removals = kept.flatMap(({ removeAfterMs }) => removeAfterMs ?? [])
  const { port, node, via } = registration
  const host = addressIn(registration).replace(/^\[(.*)\]$/, '$1')
  const inUrl = isIP(host) === 6 && !host.includes('%') ? `[${host}]` : host
  const isHost = (inUrl !== host || HOST_NAME.test(host)) && host.length <= LIMITS.hostnameMaxLength
  const authority = `${inUrl}:${port}`
  // Loopback is offered only on the machine with this name.
  const hostname = isLoopback(host) && via === undefined ? node : host
  return {
    persistent: true,
    tags: facts.tags ?? [],
    metadata: facts.metadata ?? {},
    weight: facts.weight ?? 1,
    addresses: isHost && port ? [`${schemeOf(facts, checks, authority)}://${authority}`] : [],
    ...(isHost && { hostname }),
    checks: checks.flatMap(({ called }) => called ?? []),
    reported: checks.flatMap(({ reported }) => reported ?? []),
    ...(removals.length > 0 && { removeAfterDownMs: Math.min(...removals) }),
    foreign: foreignFact('consul', { ...registration, ...(kept.length > 0 && { checks: kept }) }),
  }
}

/** Consul has no schemes. Spring states `secure`, and a check of the same port shows the protocol. */
function schemeOf(
  { metadata }: WantedService['facts'],
  checks: readonly WantedCheck[],
  authority: string,
): string {
  if (metadata?.['secure'] === 'true') return 'https'
  const port = authority.slice(authority.lastIndexOf(':'))
  for (const { called } of checks) {
    const [, scheme, checked] = /^(https|grpcs?):\/\/([^/?#]*)/.exec(called?.target ?? '') ?? []
    if (scheme !== undefined && checked?.endsWith(port) === true) return scheme
  }
  return 'http'
}

function refuseLacking(fields: Fields): void {
  // An empty `SidecarService` asks for a proxy with the default settings.
  const hasSidecar = fields.object('Connect')?.raw('SidecarService') !== undefined
  for (const name of ['Kind', 'Proxy', 'Connect']) {
    if (isEmpty(fields.raw(name)) && !(hasSidecar && name === 'Connect')) continue
    throw unsupported("Consul's service mesh", `omit ${name}`)
  }
  for (const name of ['SocketPath', 'Locality', 'Ports', 'PeerName']) {
    if (!isEmpty(fields.raw(name))) throw unsupported(`${name} of a service`, 'omit it')
  }
  refuseNamespaces(fields)
}

/** The Go client sends two zeros for weights that are not set. */
function weightsIn(weights: Fields | undefined): { weight: number; warningWeight: number } {
  const [weight, warningWeight] = [weights?.integer('Passing'), weights?.integer('Warning')]
  if (weight === undefined ? !warningWeight : weight === 0 && warningWeight === 0) {
    return { weight: 1, warningWeight: 1 }
  }
  const both = { weight: weight ?? 0, warningWeight: warningWeight ?? 0 }
  if (both.weight >= 1 && both.warningWeight >= 0) return both
  throw invalidArgument('Invalid Weights: Passing must be greater than 0, and Warning at least 0.')
}

function taggedIn(fields: Fields): Registration['tagged'] {
  const addresses = fields.object('TaggedAddresses')
  if (!addresses || addresses.isEmpty) return undefined
  const pairs = Object.keys(fields.raw('TaggedAddresses') as object).map((name) => {
    const one = addresses.object(name)
    return [name, { Address: one?.text('Address') ?? '', Port: one?.integer('Port') ?? 0 }] as const
  })
  return Object.fromEntries(pairs)
}
