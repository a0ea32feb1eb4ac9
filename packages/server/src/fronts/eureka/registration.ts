/**
 * Translates the body of a registration into the names and facts of an instance.
 *
 * @module
 */

import { isIPv6 } from 'node:net'
import {
  invalidArgument,
  isWildcard,
  LIMITS,
  PORT_MAX,
  HOST_NAME,
  withoutBrackets,
  type InstanceStatus,
} from '@rollcall/protocol'
import { tryJson } from '@rollcall/runtime'
import { refusal } from '../../http/problem.ts'
import { foreignFact, type FactsRequest } from '../../operations/index.ts'
import {
  idOf,
  objectIn,
  pairsOf,
  PORT,
  readFields,
  SECURE_PORT,
  textIn,
  type EurekaFields,
  type Sent,
} from './fields.ts'
import { nativeStatus } from './names.ts'
import { readXml } from './xml.ts'

export interface EurekaRegistration {
  readonly id: string
  readonly fields: EurekaFields
  readonly facts: FactsRequest
  readonly override: InstanceStatus | undefined
}

export const LEASE_S = 90
export const RENEWAL_S = 30
/**
 * The metadata `agent` of Kratos, which always sends its application's name as `hostName`. With other
 * clients, such a name may be the only way to reach the host, as in Docker Compose.
 */
const KRATOS_AGENT = 'go-eureka-client'

/**
 * Parses a registration. `app` is in uppercase. Throws `invalid_argument` with Eureka's messages,
 * and `invalid_json`.
 */
export function readRegistration(app: string, body: string): EurekaRegistration {
  const sent = instanceIn(body)
  const status = nativeStatus(textIn(sent, 'status')?.toUpperCase() ?? 'UP')
  const fields = readFields(status ? sent : { ...sent, status: 'UNKNOWN' })
  const hostname = textIn(sent, 'hostName') ?? ''
  const id = idOf(fields, hostname)
  const named = textIn(sent, 'app')?.toUpperCase() ?? ''
  if (id === '') throw invalidArgument('Missing instanceId')
  if (hostname === '') throw invalidArgument('Missing hostname')
  if (fields.ipAddr === '') throw invalidArgument('Missing ip address')
  if (named === '') throw invalidArgument('Missing appName')
  if (named !== app) throw invalidArgument(`Mismatched appName, expecting ${app} but was ${named}`)
  const center = objectIn(sent, 'dataCenterInfo')
  if (!center) throw invalidArgument('Missing dataCenterInfo')
  if (textIn(center, 'name') === undefined) throw invalidArgument('Missing dataCenterInfo Name')
  const metadata = pairsOf(objectIn(sent, 'metadata'))
  const isPlaceholder = hostname === app && metadata['agent'] === KRATOS_AGENT
  const usesIp = isPlaceholder && isCallable(fields.ipAddr)
  return {
    id,
    fields,
    override: nativeStatus(textIn(sent, 'overriddenStatus') ?? textIn(sent, 'overriddenstatus')),
    facts: {
      hostname,
      addresses: addressesOf(fields, usesIp ? fields.ipAddr : hostname),
      status: status ?? 'down',
      metadata,
      ttlMs: ttlMsOf(fields),
      foreign: foreignFact('eureka', fields),
    },
  }
}

function instanceIn(body: string): Sent {
  // Also removes a byte-order mark.
  const text = body.trim()
  const instance = objectIn(text.startsWith('<') ? readXml(text) : readJson(text), 'instance')
  if (instance) return instance
  throw invalidArgument('The body must be {"instance": {…}} or <instance>…</instance>.')
}

function readJson(text: string): Sent {
  const value = tryJson(text)
  if (value === undefined) throw refusal('invalid_json', 'The body is neither JSON nor XML.')
  return (value ?? {}) as Sent
}

/**
 * Returns the ttl: the lease duration, but at least two renewal intervals. Eureka waits for twice
 * the lease, so some clients work with a lease of only one interval.
 */
function ttlMsOf({ leaseInfo }: EurekaFields): number {
  const intervalS = leaseInfo?.renewalIntervalInSecs ?? 0
  const wantedMs = 1_000 * Math.max(leaseInfo?.durationInSecs ?? LEASE_S, 2 * intervalS)
  return Math.min(Math.max(wantedMs, LIMITS.ttlMinMs), LIMITS.ttlMaxMs)
}

/**
 * Derives the addresses as Spring does, which calls `hostName` and prefers the secure port. Omits
 * invalid hosts and ports.
 */
function addressesOf(fields: EurekaFields, hostName: string): string[] {
  const { ipAddr, port = PORT, securePort = SECURE_PORT } = fields
  const host = hostOf(hostName) ?? hostOf(ipAddr)
  const addresses: string[] = []
  for (const [scheme, { $: number, '@enabled': enabled }] of [
    ['https', securePort],
    ['http', port],
  ] as const) {
    if (host === undefined || enabled === 'false' || number < 1 || number > PORT_MAX) continue
    addresses.push(`${scheme}://${host}:${number}`)
  }
  return addresses
}

function isCallable(text: string): boolean {
  return hostOf(text) !== undefined && !isWildcard(withoutBrackets(text))
}

function hostOf(text: string): string | undefined {
  if (text.length > LIMITS.hostnameMaxLength) return undefined
  if (HOST_NAME.test(text)) return text
  const ip = text.replace(/^\[(.*)\]$/, '$1')
  return isIPv6(ip) && !ip.includes('%') ? `[${ip}]` : undefined
}
