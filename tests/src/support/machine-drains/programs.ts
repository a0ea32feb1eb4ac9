/**
 * Programs that register, deregister and switch their maintenance through one protocol each.
 *
 * @module
 */

import { API_BASE } from '@rollcall/protocol'
import { call, type CallOptions } from '../http.ts'

interface Place {
  readonly hostname: string
  readonly ip: string
  readonly port: number
}

/** The service of a program has the name of its protocol. */
export interface ProtocolClient {
  readonly service: string
  /** Equal for the places at which the program is the same instance. */
  idAt(place: Place): string
  register(url: string, place: Place, isHealthy: boolean): Promise<void>
  deregister(url: string, place: Place): Promise<void>
  /** Absent if the protocol has no maintenance. */
  maintain?(url: string, place: Place, isOn: boolean): Promise<void>
  readonly reportsHealth: boolean
}

const HOUR_MS = 3_600_000

export async function send(url: string, options: CallOptions): Promise<void> {
  const { status, text } = await call(url, { ...options, isRepeated: true })
  if (status >= 300) throw new Error(`${options.method} ${url} got ${status}: ${text}`)
}

const NATIVE_PATH = `${API_BASE}/services/native/instances/p-1`

const NATIVE: ProtocolClient = {
  service: 'native',
  reportsHealth: true,
  idAt: () => 'p-1',
  register(url, { hostname, ip, port }, isHealthy) {
    const status = isHealthy ? 'up' : 'down'
    const body = { hostname, addresses: [`http://${ip}:${port}`], status, ttlMs: HOUR_MS }
    return send(url + NATIVE_PATH, { method: 'PUT', body })
  },
  deregister: (url) => send(url + NATIVE_PATH, { method: 'DELETE' }),
}

/** It runs in a container, so only its address says where it is. */
const EUREKA: ProtocolClient = {
  service: 'eureka',
  reportsHealth: true,
  idAt: () => 'p-1',
  register(url, { ip, port }, isHealthy) {
    const instance = {
      instanceId: 'p-1',
      app: 'EUREKA',
      hostName: ip,
      ipAddr: ip,
      port: { $: port, '@enabled': 'true' },
      status: isHealthy ? 'UP' : 'DOWN',
      dataCenterInfo: { name: 'MyOwn' },
      leaseInfo: { durationInSecs: HOUR_MS / 1_000 },
    }
    return send(`${url}/eureka/apps/EUREKA`, { method: 'POST', body: { instance } })
  },
  deregister: (url) => send(`${url}/eureka/apps/EUREKA/p-1`, { method: 'DELETE' }),
  maintain: (url, _place, isOn) =>
    send(`${url}/eureka/apps/EUREKA/p-1/status?value=${isOn ? 'OUT_OF_SERVICE' : 'UP'}`, {
      method: 'PUT',
    }),
}

const CONSUL: ProtocolClient = {
  service: 'consul-app',
  reportsHealth: false,
  idAt: ({ ip }) => ip,
  register: (url, { ip, port }) =>
    send(`${url}/v1/agent/service/register`, {
      method: 'PUT',
      body: { ID: 'p-1', Name: 'consul-app', Address: ip, Port: port },
    }),
  deregister: (url) => send(`${url}/v1/agent/service/deregister/p-1`, { method: 'PUT' }),
  maintain: (url, _place, isOn) =>
    send(`${url}/v1/agent/service/maintenance/p-1?enable=${isOn}`, { method: 'PUT' }),
}

function nacosUrl(url: string, { ip, port }: Place): string {
  return `${url}/nacos/v1/ns/instance?serviceName=nacos-app&ip=${ip}&port=${port}`
}

const NACOS_TIMES = encodeURIComponent(
  JSON.stringify({
    'preserved.heart.beat.timeout': String(HOUR_MS),
    'preserved.ip.delete.timeout': String(HOUR_MS),
  }),
)

const NACOS: ProtocolClient = {
  service: 'nacos-app',
  reportsHealth: false,
  idAt: ({ ip, port }) => `${ip}:${port}`,
  register: (url, place) =>
    send(`${nacosUrl(url, place)}&metadata=${NACOS_TIMES}`, { method: 'POST' }),
  deregister: (url, place) => send(nacosUrl(url, place), { method: 'DELETE' }),
  maintain: (url, place, isOn) =>
    send(`${nacosUrl(url, place)}&enabled=${!isOn}`, { method: 'PUT' }),
}

export const CLIENTS: readonly ProtocolClient[] = [NATIVE, EUREKA, CONSUL, NACOS]
