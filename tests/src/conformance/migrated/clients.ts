/**
 * Starts the clients of Eureka and Consul, with the settings that their users would write.
 *
 * @module
 */

import type { Child } from '@rollcall/runtime/testing'
import { findProgram } from '../../../../scripts/programs/conda.ts'
import { inManual, startHaproxy } from '../steps.ts'
import { IS_SPRING_5, NODES, TOKEN, type Host, type Site } from './site.ts'

/** Far longer than a value of Consul's metadata. The tests ask for its last host. */
const LONG_RULE = Array.from(
  { length: 40 },
  (_, at) => `Host(\`shop-${at + 1}.example.org\`)`,
).join(' || ')

const PROMETHEUS = `
global: { scrape_interval: 1s }
scrape_configs:
  - job_name: consul
    metrics_path: /actuator/prometheus
    consul_sd_configs: [{ server: 'registry:7070', token: ${TOKEN}, refresh_interval: 1s }]
    relabel_configs: [{ source_labels: [__meta_consul_service], target_label: service }]
  - job_name: eureka
    metrics_path: /actuator/prometheus
    eureka_sd_configs:
      - server: http://registry:7070/eureka
        basic_auth: { username: any, password: ${TOKEN} }
        refresh_interval: 1s
    relabel_configs: [{ source_labels: [__meta_eureka_app_name], target_label: service }]
`

const zoneOf = (user: string): string =>
  NODES.map((node) => `http://${user}${node}:7070/eureka/`).join()

export function startBilling(site: Site): Promise<Child> {
  return site.startSpring('billing-1', 'eureka', {
    'spring.application.name': 'billing',
    'eureka.client.service-url.defaultZone': zoneOf(''),
  })
}

/** Eureka's client with a token, and a name in mixed case. */
export function startShipping(site: Site): Promise<Child> {
  return site.startSpring('shipping-1', 'eureka', {
    'spring.application.name': 'Shipping',
    'eureka.client.service-url.defaultZone': zoneOf(`any:${TOKEN}@`),
  })
}

/** Starts the balancer of the manual, which takes the place of Consul's agent. */
export async function startBalancer(site: Site, host: Host, balance = 'roundrobin'): Promise<void> {
  const config = `${inManual('operate/migrating.md', 'haproxy')}  balance ${balance}\n`
  await startHaproxy(site.on(host), await site.file(`${host}.cfg`, config))
}

/** It calls 127.0.0.1:8500 as it always did, and each request goes to another node. */
export async function startOrders(site: Site, host: Host): Promise<Child> {
  await startBalancer(site, host)
  return site.startSpring(host, 'consul', {
    'spring.application.name': 'orders',
    'spring.config.import': 'consul:',
    'spring.cloud.consul.discovery.tags[0]': 'traefik.enable=true',
    'spring.cloud.consul.discovery.tags[1]': `traefik.http.routers.orders.rule=${LONG_RULE}`,
  })
}

/**
 * Consul's client with a token and heartbeats. It knows the nodes by one name, except in version
 * 5.1, which stays with the first address of a name.
 */
export async function startStock(site: Site): Promise<Child> {
  if (IS_SPRING_5) await startBalancer(site, 'stock-1')
  const byName = { 'spring.cloud.consul.host': 'registry', 'spring.cloud.consul.port': '7070' }
  return site.startSpring('stock-1', 'consul', {
    'spring.application.name': 'stock',
    'spring.config.import': 'consul:',
    ...(IS_SPRING_5 ? {} : byName),
    'spring.cloud.consul.config.acl-token': TOKEN,
    'spring.cloud.consul.discovery.acl-token': TOKEN,
    'spring.cloud.consul.discovery.heartbeat.enabled': 'true',
    'spring.cloud.consul.discovery.heartbeat.ttl': '15s',
  })
}

/** It listens at port 8000 of the desk. */
export async function startTraefik(site: Site): Promise<void> {
  const provider = [
    'endpoint.address=registry:7070',
    `endpoint.token=${TOKEN}`,
    'exposedByDefault=false',
    'watch=true',
  ]
  site
    .on('desk')
    .start([
      (await findProgram('traefik')).path,
      '--global.checkNewVersion=false',
      '--global.sendAnonymousUsage=false',
      '--entryPoints.web.address=127.0.0.1:8000',
      ...provider.map((setting) => `--providers.consulCatalog.${setting}`),
    ])
}

export async function startPrometheus(site: Site): Promise<void> {
  site
    .on('desk')
    .start([
      (await findProgram('prometheus')).path,
      `--config.file=${await site.file('prometheus.yml', PROMETHEUS)}`,
      `--storage.tsdb.path=${site.path('tsdb')}`,
      '--web.listen-address=127.0.0.1:9090',
    ])
}

/** Starts `consul lock` on the desk. It calls the balancer there, as it would call an agent. */
export function lock(site: Site, ...args: readonly string[]): Promise<Child> {
  return consul(site, 'lock', '-http-addr=127.0.0.1:8500', '-shell=false', ...args)
}

/** Starts the `consul` command on the desk. */
export async function consul(site: Site, ...args: readonly string[]): Promise<Child> {
  return site.on('desk').start([(await findProgram('consul')).path, ...args], {
    CONSUL_HTTP_ADDR: 'registry:7070',
    CONSUL_HTTP_TOKEN: TOKEN,
  })
}
