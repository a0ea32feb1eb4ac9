/**
 * What the real Helm makes of the chart and its values, without a cluster.
 *
 * @module
 */

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT, temporaryFolder } from '@rollcall/runtime/testing'
import { loadConfig } from '@rollcall/server'
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { findProgram } from '../../../../scripts/programs/conda.ts'
import { renderManifest } from '../../../../scripts/chart/manifest.ts'
import { deployed, deploymentPod, objectIn, podNodes } from '../../support/deployments.ts'
import { run } from '../programs.ts'
import { ALL_PARTS, helm, renderChart } from './chart.ts'

const MIRROR = { enabled: true, name: 'east' }

test.each([{}, ALL_PARTS])('Helm has no complaint about the chart', async (values) => {
  expect(await helm(['lint', '--strict'], { values })).toContain('0 chart(s) failed')
})

test('the plain manifest is the rendered chart', async () => {
  const { path } = await findProgram('helm')
  expect(deployed('kubernetes/rollcall.yaml')).toBe(await renderManifest(path))
})

test.each([
  [{ replica: 5 }, 'replica'],
  [{ mirror: { namespace: ['shop'] } }, 'namespace'],
  [{ storage: { data: { class: 'fast' } } }, 'class'],
  [{ resources: { limit: { memory: '4Gi' } } }, 'limit'],
  [{ replicas: 2 }, 'replicas'],
  [{ replicas: 0 }, 'replicas'],
  [{ storage: { data: { size: '20' } } }, 'size'],
  [{ dns: { enabled: 'false' } }, 'enabled'],
  [{ dns: { clusterIP: 'None' } }, 'clusterIP'],
  [{ image: {} }, 'Set image.repository'],
  [{ image: { repository: 'example.org:5000/rollcall:1.0' } }, 'repository'],
  [{ image: { repository: 'rollcall', tag: 1.1 } }, 'tag'],
  [{ service: { nodePort: 30_070 } }, 'needs the service.type'],
  [{ service: { externalTrafficPolicy: 'Local' } }, 'needs the service.type'],
  [{ link: { peers: ['west-0.example.org'] } }, 'peers'],
  [{ mirror: { enabled: true } }, 'Set mirror.name'],
  [{ mirror: { ...MIRROR, export: ['billing'] } }, 'Set both mirror.export and mirror.into'],
  [{ mirror: { ...MIRROR, into: 'machines' } }, 'Set both mirror.export and mirror.into'],
  // An empty name would give the rights in all namespaces.
  [{ mirror: { ...MIRROR, namespaces: [''] } }, 'namespaces'],
  [{ mirror: MIRROR, nodes: { enabled: false } }, 'Set server'],
  [{ fetchers: { enabled: true } }, 'Set fetchers.remoteWrite'],
  [{ serviceMonitor: { enabled: true }, nodes: { enabled: false } }, 'needs nodes.enabled'],
])('refuses %j', async (values, message) => {
  await expect(renderChart({ values })).rejects.toThrow(message)
})

test('the reference names each value', () => {
  const manual = readFileSync(join(ROOT, 'docs/reference/deploy.md'), 'utf8')
  const missing = (value: unknown, path: string): readonly string[] => {
    if (manual.includes(`\`${path}\``)) return []
    const fields = typeof value === 'object' ? Object.entries(value ?? {}) : []
    return fields.length > 0
      ? fields.flatMap(([key, field]) => missing(field, `${path}.${key}`))
      : [path]
  }
  const values = parse(deployed('helm/rollcall/values.yaml')) as object
  expect(Object.entries(values).flatMap(([key, value]) => missing(value, key))).toEqual([])
})

test.each([
  ['rollcall', 1],
  ['east', 5],
  [`1.${'x'.repeat(51)}`, 7],
])('each node of the release %s finds itself among %d', async (name, replicas) => {
  const env = { ROLLCALL_ZONE: 'east', ROLLCALL_ETCD_QUOTA_BYTES: 4 * 1_024 ** 3 }
  const nodes = podNodes(await renderChart({ name, values: { ...ALL_PARTS, replicas, env } }))
  expect(nodes).toHaveLength(replicas)
  for (const { hostname, dnsName, args, env: given } of nodes) {
    const readFile = () => deployed('rollcall.yaml')
    const { config } = loadConfig({ flags: { config: args[2] }, env: given, readFile, hostname })
    expect(config).toMatchObject({
      advertise: `${dnsName}:7070`,
      join: nodes.map((node) => `${node.dnsName}:7070`),
      zone: 'east',
      etcdQuotaBytes: env.ROLLCALL_ETCD_QUOTA_BYTES,
      dns: '0.0.0.0:8600',
      nacosGrpc: '0.0.0.0:8070',
    })
  }
})

test('a release without nodes has only the mirror, which calls the given nodes', async () => {
  const server = 'https://node1:7070,https://node2:7070'
  const mirror = { ...MIRROR, args: ['--keep=10m'] }
  const objects = await renderChart({ values: { nodes: { enabled: false }, server, mirror } })
  const kinds = ['ServiceAccount', 'ClusterRole', 'ClusterRoleBinding', 'Deployment']
  expect(objects.map(({ kind }) => kind)).toEqual(kinds)
  expect(deploymentPod(objects, 'rollcall-mirror')).toMatchObject({
    args: ['mirror', 'kubernetes', '--name=east', '--ready-file=/run/rollcall/ready', '--keep=10m'],
    env: { ROLLCALL_SERVER: server },
  })
})

test('the rule has the alerts with their templates, and they tell the two jobs apart', async () => {
  const objects = await renderChart({ namespace: 'shared-services', values: ALL_PARTS })
  expect(objectIn(objects, 'PrometheusRule').spec).toEqual(
    parse(deployed('prometheus/alerts.yaml')),
  )
  const endpoint = (path: string, job: RegExp) => ({
    path,
    honorLabels: true,
    relabelings: [
      { targetLabel: 'job', replacement: expect.stringMatching(job) },
      { targetLabel: 'instance' },
    ],
  })
  expect(objectIn(objects, 'ServiceMonitor').spec).toMatchObject({
    endpoints: [
      endpoint('/metrics', /^rollcall.*(?<!-services)$/),
      endpoint('/metrics/services', /^rollcall.*-services$/),
    ],
  })
})

test('the mirror of an earlier image gets neither the ready file nor its probe', async () => {
  const image = { repository: 'rollcall', tag: '0.5.0' }
  const objects = await renderChart({ values: { image, mirror: MIRROR } })
  expect(JSON.stringify(objectIn(objects, 'Deployment'))).not.toMatch(/ready/i)
})

test('each node of a linked release has a Service with its own name and node port', async () => {
  const link = {
    enabled: true,
    type: 'NodePort',
    nodePort: 30_100,
    annotations: { host: '{node}.east' },
  }
  const objects = await renderChart({ values: { link } })
  expect(objectIn(objects, 'Service', 'rollcall-2')).toMatchObject({
    metadata: { annotations: { host: 'rollcall-2.east' } },
    spec: {
      type: 'NodePort',
      externalTrafficPolicy: 'Local',
      selector: { 'statefulset.kubernetes.io/pod-name': 'rollcall-2' },
      ports: [{ port: 7070, nodePort: 30_102 }],
    },
  })
})

test("the mirror's probe passes only while its file is recent", async () => {
  const objects = await renderChart({ values: { mirror: MIRROR } })
  const [container] = objectIn(objects, 'Deployment').spec.template.spec.containers
  const { exec } = container.readinessProbe as unknown as { exec: { command: string[] } }
  await using folder = await temporaryFolder()
  const probe = () => run(exec.command.map((word) => word.replace('/run/rollcall', folder.path)))
  const touch = (time: string) => run(['touch', '--date', time, join(folder.path, 'ready')])

  await expect(probe()).rejects.toThrow('ended with 1')
  await touch('1 minute ago')
  await probe()
  await touch('3 minutes ago')
  await expect(probe()).rejects.toThrow('ended with 1')
})
