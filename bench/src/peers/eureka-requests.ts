/**
 * The requests of Spring Cloud Netflix 4.3.0. The headers, fields and their order were captured from
 * an application with default settings.
 *
 * @module
 */

import { filled, JSON_TYPE, type Request } from '../clients/requests.ts'

const APP = '/eureka/apps/ORDERS-{service}'
const ID = 'host-{id}:orders-{service}:8080'
const HOME = 'http://host-{id}:8080/'
const DIRTY_AT_MS = 1_798_274_783_478
/** Longer than any run. */
const LEASE_S = 3_600

export const WHOLE_LIST = spring('GET', '/eureka/apps/')
export const DELTA = spring('GET', '/eureka/apps/delta')
export const ONE_APP = spring('GET', APP)
export const ONE_INSTANCE = spring('GET', `${APP}/${ID}`)
export const CANCEL = spring('DELETE', `${APP}/${ID}`)
export const RENEWAL = spring('PUT', `${APP}/${ID}?status=UP&lastDirtyTimestamp=${DIRTY_AT_MS}`)

/** `build` is a value in the metadata. */
export function registration(build: string): Request {
  const instance = {
    instanceId: ID,
    app: 'ORDERS-{service}',
    appGroupName: null,
    ipAddr: '{ip}',
    sid: 'na',
    homePageUrl: HOME,
    statusPageUrl: `${HOME}actuator/info`,
    healthCheckUrl: `${HOME}actuator/health`,
    secureHealthCheckUrl: null,
    vipAddress: 'orders-{service}',
    secureVipAddress: 'orders-{service}',
    countryId: 1,
    dataCenterInfo: {
      '@class': 'com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo',
      name: 'MyOwn',
    },
    hostName: 'host-{id}',
    status: 'UP',
    overriddenStatus: 'UNKNOWN',
    leaseInfo: {
      renewalIntervalInSecs: 30,
      durationInSecs: LEASE_S,
      registrationTimestamp: 0,
      lastRenewalTimestamp: 0,
      evictionTimestamp: 0,
      serviceUpTimestamp: 0,
    },
    isCoordinatingDiscoveryServer: false,
    lastUpdatedTimestamp: DIRTY_AT_MS,
    lastDirtyTimestamp: DIRTY_AT_MS,
    actionType: null,
    asgName: null,
    port: { $: 8_080, '@enabled': 'true' },
    securePort: { $: 443, '@enabled': 'false' },
    metadata: { 'management.port': '8080', build },
  }
  return spring('POST', APP, JSON.stringify({ instance }))
}

/** Adds the headers of the client to a call. */
export function spring(method: string, path: string, text: string = ''): Request {
  const length = String(Buffer.byteLength(filled(text, 0)))
  const headers: Request['headers'] = [
    ['Accept', 'application/json, application/*+json'],
    ['Accept-Encoding', text ? 'gzip' : 'gzip, x-gzip, deflate'],
    ...(text ? [['Content-Type', JSON_TYPE] as const] : []),
    ['Host', '127.0.0.1:8761'],
    ...(method === 'GET' ? [] : [['Content-Length', length] as const]),
    ['Connection', 'keep-alive'],
    ['User-Agent', 'Apache-HttpClient/5.5.2 (Java/17.0.15)'],
  ]
  return { method, path, headers, body: { type: JSON_TYPE, text } }
}
