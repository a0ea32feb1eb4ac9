/**
 * How the clients of each protocol register and cancel an instance, and how an operator changes it
 * in the same protocol.
 *
 * @module
 */

import { API_BASE } from '@rollcall/protocol'
import type { Request } from '../nodes/connections.ts'
import { eurekaXml } from './more-examples.ts'

/** What one process of a client registers. */
interface Deployment {
  /** The value of the metadata key `version`. */
  readonly version: string
  readonly weight: number
  /** The start of the process, for the clients that send it. */
  readonly session: number
}

export interface Operator {
  setVersion(service: string, version: string): Request
  drain(service: string): Request
}

export interface Registrant {
  register(service: string, deployment: Deployment): Request
  cancel(service: string): Request
  /** The calls with which an operator sets the version and drains, if the protocol has them. */
  readonly operator?: Operator | undefined
}

const [IP, PORT] = ['10.0.0.5', 8080]
const ADDRESS = `http://${IP}:${PORT}`
const inQuery = (value: object): string => encodeURIComponent(JSON.stringify(value))

function native(more: (deployment: Deployment) => object): Registrant {
  const path = (service: string) => `${API_BASE}/services/${service}/instances/a`
  return {
    register(service, deployment) {
      const { version, weight } = deployment
      const body = { addresses: [ADDRESS], weight, metadata: { version }, ...more(deployment) }
      return { line: `PUT ${path(service)}`, body }
    },
    cancel: (service) => ({ line: `DELETE ${path(service)}` }),
  }
}

const ofBilibili = (service: string) => `env=default&zone=default&appid=${service}&hostname=a`
const BILIBILI: Registrant = {
  register(service, { version, weight }) {
    const metadata = inQuery({ version, weight: String(weight) })
    const fields = `status=1&addrs=${ADDRESS}&metadata=${metadata}`
    return { line: `POST /discovery/register?${ofBilibili(service)}&${fields}` }
  },
  cancel: (service) => ({ line: `POST /discovery/cancel?${ofBilibili(service)}` }),
  operator: {
    setVersion: (service, version) => ({
      line: `POST /discovery/set?${ofBilibili(service)}&metadata=${inQuery({ version })}`,
    }),
    drain: (service) => ({ line: `POST /discovery/set?${ofBilibili(service)}&status=2` }),
  },
}

const ofArticle = (appid: string) => ({ env: 'default', appid, hostname: 'a' })
const ARTICLE: Registrant = {
  register: (service, { version }) => ({
    line: 'POST /api/register',
    body: { ...ofArticle(service), status: 1, addrs: [ADDRESS], version },
  }),
  cancel: (service) => ({ line: 'POST /api/cancel', body: ofArticle(service) }),
}

const EUREKA: Registrant = {
  register(service, { version, weight }) {
    const instance = {
      instanceId: 'a',
      app: service.toUpperCase(),
      hostName: IP,
      ipAddr: IP,
      vipAddress: service,
      port: { $: PORT, '@enabled': 'true' },
      dataCenterInfo: { name: 'MyOwn' },
      metadata: { version, weight: String(weight) },
    }
    return { line: `POST /eureka/apps/${service}`, body: { instance } }
  },
  cancel: (service) => ({ line: `DELETE /eureka/apps/${service}/a` }),
  operator: {
    setVersion: (service, version) => ({
      line: `PUT /eureka/apps/${service}/a/metadata?version=${version}`,
    }),
    drain: (service) => ({ line: `PUT /eureka/apps/${service}/a/status?value=OUT_OF_SERVICE` }),
  },
}

const EUREKA_XML: Registrant = {
  ...EUREKA,
  register: (service, { version }) => ({
    line: `POST /eureka/apps/${service}`,
    headers: { 'content-type': 'application/xml' },
    body: eurekaXml(service, { version }),
  }),
}

const ofConsul = (ID: string, { version, weight }: Deployment) => ({
  ID,
  Address: IP,
  Port: PORT,
  Meta: { version },
  Weights: { Passing: weight, Warning: 1 },
})

const CONSUL_AGENT: Registrant = {
  register: (service, deployment) => ({
    line: 'PUT /v1/agent/service/register',
    body: { ...ofConsul(service, deployment), Name: service },
  }),
  cancel: (service) => ({ line: `PUT /v1/agent/service/deregister/${service}` }),
}

const CONSUL_CATALOG: Registrant = {
  register: (service, deployment) => ({
    line: 'PUT /v1/catalog/register',
    body: {
      Node: 'db',
      Address: IP,
      Service: { ...ofConsul(service, deployment), Service: service },
    },
  }),
  cancel: (service) => ({
    line: 'PUT /v1/catalog/deregister',
    body: { Node: 'db', ServiceID: service },
  }),
}

function nacos(isEphemeral: boolean): Registrant {
  const at = (service: string) =>
    `/nacos/v1/ns/instance?serviceName=${service}&ip=${IP}&port=${PORT}&ephemeral=${isEphemeral}`
  return {
    register: (service, { version, weight }) => ({
      line: `POST ${at(service)}&weight=${weight}&metadata=${inQuery({ version })}`,
    }),
    cancel: (service) => ({ line: `DELETE ${at(service)}` }),
    operator: {
      setVersion: (service, version) => ({
        line: `PUT ${at(service)}&weight=0.5&metadata=${inQuery({ version, note: 'n' })}`,
      }),
      drain: (service) => ({ line: `PUT ${at(service)}&enabled=false` }),
    },
  }
}

const NACOS_GRPC: Registrant = {
  ...nacos(true),
  register: (serviceName, { version, weight }) => ({
    line: 'GRPC InstanceRequest',
    body: {
      type: 'registerInstance',
      serviceName,
      instance: { ip: IP, port: PORT, weight, metadata: { version } },
    },
  }),
  cancel: (serviceName) => ({
    line: 'GRPC InstanceRequest',
    body: { type: 'deregisterInstance', serviceName, instance: { ip: IP, port: PORT } },
  }),
}

export const REGISTRANTS: Readonly<Record<string, Registrant>> = {
  native: native(() => ({})),
  'native-session': native(({ session }) => ({ session })),
  'native-persistent': native(() => ({ persistent: true })),
  bilibili: BILIBILI,
  article: ARTICLE,
  eureka: EUREKA,
  'eureka-xml': EUREKA_XML,
  'consul-agent': CONSUL_AGENT,
  'consul-catalog': CONSUL_CATALOG,
  nacos: nacos(true),
  'nacos-persistent': nacos(false),
  'nacos-grpc': NACOS_GRPC,
}
