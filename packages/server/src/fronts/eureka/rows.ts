/**
 * An instance of any protocol as Eureka clients see it, and its encoding.
 *
 * @module
 */

import { inBrackets, originalName, withDefaultKey, type HostAndPort } from '@rollcall/protocol'
import {
  metadataWithAnyWeight,
  statusOverride,
  wallMsOf,
  type ShownInstance,
} from '../../operations/index.ts'
import { isSecureScheme } from '../shared/answers/present-instance.ts'
import { PORT, SECURE_PORT, storedFields, TEXTS, type EurekaFields, type Pairs } from './fields.ts'
import { LEASE_S, RENEWAL_S } from './registration.ts'
import { SHOWN, type EurekaStatus } from './names.ts'

/**
 * An instance as it appears in lists. Rows are immutable: each change of an instance creates a new
 * row.
 */
export interface Row {
  /** Identifies the row on this node. */
  readonly serial: number
  /** The application name, in uppercase. */
  readonly app: string
  /** The instance's own id, which may not be unique. */
  readonly ownId: string
  /** The id that clients see, which is unique within the application. */
  readonly id: string
  readonly service: string
  readonly zone: string
  readonly storedId: string
  readonly record: ShownInstance['record']
  readonly status: EurekaStatus
  readonly action: 'ADDED' | 'MODIFIED' | 'DELETED'
  /** Epoch milliseconds of the removal, or 0. */
  readonly removedAtMs: number
  /** The callers that can reach the instance, as the bits `NEAR` and `FAR`. */
  readonly audiences: number
  /**
   * The address of an instance of another protocol. Undefined if a Eureka client has registered the
   * instance.
   */
  readonly target: HostAndPort | undefined
  /** Whether the metadata gets the weight 1, because another instance has a weight. */
  readonly hasDefaultKey: boolean
  readonly vipAddress: string | undefined
  readonly secureVipAddress: string | undefined
}

/** The JSON form of a row. */
export interface PresentedRow {
  [field: string]: unknown
  readonly metadata: Pairs
}

const CENTER_CLASS = 'com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo'
const AMAZON_CLASS = 'com.netflix.appinfo.AmazonInfo'
const NO_PAIRS = { '@class': 'java.util.Collections$EmptyMap' }
/** Matches metadata keys that cannot be sent. Java parsers reject a lone surrogate in a key. */
const UNUSABLE_KEY = /^(?:@class)?$|\p{Surrogate}/u

/**
 * Returns the JSON form of a row, with the fields in Eureka's order. A renewal does not count as a
 * change, so lists do not contain the renewal time.
 */
export function presentEurekaRow(
  row: Row,
  { isForMirror }: { readonly isForMirror?: true },
  renewedAtMs?: number,
): PresentedRow {
  const { record, target } = row
  const { content } = record
  const fields = target ? fieldsFor(row, target) : (storedFields(content.foreign) ?? { ipAddr: '' })
  const { dataCenterInfo: center, leaseInfo: lease } = fields
  const override = statusOverride(record)
  // Spring's weighted balancer reads the key `weight`.
  const own = metadataWithAnyWeight(content)
  const metadata = row.hasDefaultKey && !isForMirror ? withDefaultKey(own) : own
  const updatedAtMs = Math.max(wallMsOf(content.contentVersion), row.removedAtMs)
  const shown: PresentedRow = {
    instanceId: row.id === row.ownId ? fields.instanceId : row.id,
    hostName: target ? hostNameOf(target) : content.hostname,
    app: row.app,
    ipAddr: fields.ipAddr,
    sid: fields.sid,
    status: row.status,
    overriddenStatus: override ? SHOWN[override] : 'UNKNOWN',
    port: fields.port ?? PORT,
    securePort: fields.securePort ?? SECURE_PORT,
    countryId: fields.countryId ?? 1,
    dataCenterInfo: center?.metadata
      ? { '@class': AMAZON_CLASS, name: center.name, metadata: usable(center.metadata) }
      : { '@class': CENTER_CLASS, name: center?.name ?? 'MyOwn' },
    leaseInfo: {
      renewalIntervalInSecs: lease?.renewalIntervalInSecs ?? RENEWAL_S,
      durationInSecs: lease?.durationInSecs ?? LEASE_S,
      registrationTimestamp: content.registeredAtMs,
      lastRenewalTimestamp: Math.round(renewedAtMs ?? updatedAtMs),
      evictionTimestamp: row.removedAtMs,
      serviceUpTimestamp: content.upSinceMs,
    },
    metadata: nonEmpty(usable(metadata)) ?? NO_PAIRS,
  }
  for (const name of TEXTS) shown[name] = fields[name]
  shown['isCoordinatingDiscoveryServer'] = String(fields.isCoordinatingDiscoveryServer ?? false)
  shown['lastUpdatedTimestamp'] = String(updatedAtMs)
  shown['lastDirtyTimestamp'] = String(fields.lastDirtyTimestamp ?? wallMsOf(content.clientVersion))
  shown['actionType'] = row.action
  return shown
}

/**
 * Derives the Eureka fields of an instance of another protocol. Spring finds a service by
 * `vipAddress`, and uses the secure port if that is enabled.
 */
function fieldsFor({ ownId, service, record }: Row, target: HostAndPort): EurekaFields {
  const { scheme, host, port } = target
  const isSecure = isSecureScheme(scheme)
  const durationInSecs = Math.ceil(record.content.ttlMs / 1_000)
  return {
    instanceId: ownId,
    ipAddr: host,
    port: { $: port, '@enabled': isSecure ? 'false' : 'true' },
    securePort: { $: isSecure ? port : 443, '@enabled': isSecure ? 'true' : 'false' },
    leaseInfo: { renewalIntervalInSecs: Math.ceil(durationInSecs / 3), durationInSecs },
    homePageUrl: `${isSecure ? 'https' : 'http'}://${hostNameOf(target)}:${port}/`,
    vipAddress: originalName(service),
    secureVipAddress: originalName(service),
  }
}

/** Returns the host name, with brackets for IPv6, since Spring puts it into a URL unchanged. */
function hostNameOf({ host }: HostAndPort): string {
  return inBrackets(host)
}

function usable(pairs: Pairs): Pairs {
  if (!Object.keys(pairs).some((key) => UNUSABLE_KEY.test(key))) return pairs
  return Object.fromEntries(Object.entries(pairs).filter(([key]) => !UNUSABLE_KEY.test(key)))
}

function nonEmpty(pairs: Pairs): Pairs | undefined {
  return Object.keys(pairs).length > 0 ? pairs : undefined
}
