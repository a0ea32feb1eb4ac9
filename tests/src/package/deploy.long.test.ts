/**
 * The files in `deploy/` fit the product. `conformance/deploy/` runs them.
 *
 * @module
 */

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '@rollcall/runtime/testing'
import { loadConfig } from '@rollcall/server'
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { withHeader } from '../../../scripts/chart/manifest.ts'
import {
  alertRules,
  dashboardQueries,
  deployed,
  GUIDES,
  DEPLOYMENTS,
} from '../support/deployments.ts'
import { startServer } from '../support/spawn-server.ts'

test.each(Object.entries(DEPLOYMENTS))(
  'the nodes of %s share one line, and each finds its address and its volumes',
  (_name, nodesOf) => {
    const nodes = nodesOf()
    const addresses = nodes.map(({ dnsName }) => `${dnsName}:7070`)
    expect(new Set(addresses).size).toBe(3)
    for (const { hostname, dnsName, args, env, volumes } of nodes) {
      expect({ args, env }).toEqual({
        args: ['server', '--config', '/etc/rollcall/rollcall.yaml'],
        env: nodes[0]?.env,
      })
      const readFile = () => deployed('rollcall.yaml')
      const { config } = loadConfig({ flags: { config: args[2] }, env, readFile, hostname })
      expect(config).toMatchObject({ advertise: `${dnsName}:7070`, join: addresses })
      expect(volumes).toEqual([config.data, config.backupDir])
    }
  },
)

test('every way to a node has the port for Nacos 1000 above that of HTTP', () => {
  const portsIn = (file: string, pattern: RegExp) =>
    [...deployed(file).matchAll(pattern)].map(([, port]) => Number(port))
  for (const [file, http, grpc] of [
    ['rollcall.yaml', /^http: .*:(\d+)/gm, /^# nacosGrpc: .*:(\d+)/gm],
    ['docker/Dockerfile', /EXPOSE (\d+)/g, /EXPOSE .* (\d+)/g],
    ['docker/compose.yaml', /:(\d+):7070'/g, /:(\d+):8070'/g],
    ['kubernetes/rollcall.yaml', /name: https, \w+: (\d+)/g, /name: nacos-grpc, \w+: (\d+)/g],
  ] as const) {
    expect(portsIn(file, http)).not.toEqual([])
    expect(portsIn(file, grpc)).toEqual(portsIn(file, http).map((port) => port + 1_000))
  }
})

test('each deployment waits for the delay of a stop, and for the stop itself', () => {
  const seconds = (file: string, setting: string) =>
    Number(new RegExp(`${setting}(?:=|: )(\\d+)`).exec(deployed(file))?.[1])
  const delay = seconds('rollcall.yaml', 'stopDelay')
  expect(delay).toBeGreaterThan(0)
  const limits = [
    seconds('systemd/rollcall.service', 'TimeoutStopSec'),
    seconds('docker/compose.yaml', 'stop_grace_period'),
    seconds('kubernetes/rollcall.yaml', 'terminationGracePeriodSeconds'),
  ]
  for (const limit of limits) expect(limit).toBeGreaterThan(delay + 10)
})

test('the manifest and the alerts of the chart are those that "npm run chart" writes', () => {
  const manifest = deployed('kubernetes/rollcall.yaml')
  expect(manifest).toBe(withHeader(manifest))
  const copy = deployed('helm/rollcall/files/alerts.yaml')
  expect(copy.replace(/^#.*\n/, '')).toBe(deployed('prometheus/alerts.yaml'))
})

test('the quota of etcd is as large as the memory of a pod', () => {
  const gib = Number(/limits: { memory: (\d+)Gi/.exec(deployed('helm/rollcall/values.yaml'))?.[1])
  expect(deployed('rollcall.yaml')).toContain(`\netcdQuotaBytes: ${gib * 1_024 ** 3}\n`)
})

test('a node has each metric that an alert or the dashboard queries', async () => {
  await using server = await startServer()
  const read = async (path: string) => (await fetch(`${server.url}${path}`)).text()
  const page = (await read('/metrics')) + (await read('/metrics/services'))
  const known = [...page.matchAll(/^# TYPE (\S+) (\S+)$/gm)].map(([, name, type]) =>
    type === 'histogram' ? `${name}_bucket` : name,
  )
  const queries = [...alertRules().map(({ expr }) => expr), ...dashboardQueries()]
  const used = queries.join(' ').match(/\b(rollcall|process|nodejs)_\w+/g) ?? []
  expect(used).toContain('rollcall_catalog_broken')
  expect(used.filter((name) => !known.includes(name))).toEqual([])
})

test('each alert has its tests and its row in the manual', () => {
  const tests = deployed('prometheus/alerts.test.yaml')
  const manual = readFileSync(join(ROOT, 'docs/operate/monitoring.md'), 'utf8')
  const alerts = alertRules().flatMap(({ alert }) => alert ?? [])
  const isTested = (alert: string) =>
    tests.includes(`${alert} fires`) && tests.includes(`${alert} is quiet`)
  expect(alerts.filter((alert) => !isTested(alert))).toEqual([])
  expect(new Set(manual.match(/(?<=`)Rollcall[A-Z]\w+/g))).toEqual(new Set(alerts))
})

test('the files and their manual name the version of the package', () => {
  const read = (file: string) => readFileSync(join(ROOT, file), 'utf8')
  const { version } = JSON.parse(read('package.json')) as { version: string }
  const files = ['docker/Dockerfile', 'docker/compose.yaml', 'kubernetes/rollcall.yaml']
  for (const text of [
    ...files.map(deployed),
    ...GUIDES.map(read),
    read('docs/operate/upgrading.md'),
    read('docs/reference/deploy.md'),
  ]) {
    expect(new Set(text.match(/(?<=rollcall(?:-server)?[:_-])\d+\.\d+\.\d+/g))).toEqual(
      new Set([version]),
    )
  }
  expect(parse(deployed('helm/rollcall/Chart.yaml'))).toMatchObject({
    version,
    appVersion: version,
  })
})
