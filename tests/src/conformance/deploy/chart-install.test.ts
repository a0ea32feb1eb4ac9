/**
 * The chart and the plain manifest in a real API server with its controllers, in namespaces that
 * enforce the policy `restricted`. No container runs.
 *
 * @module
 */

import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { ROOT, until } from '@rollcall/runtime/testing'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { findProgram } from '../../../../scripts/programs/conda.ts'
import { MANIFEST } from '../../../../scripts/chart/manifest.ts'
import {
  DEPLOY,
  manualBlocks,
  manualCommands,
  type KubernetesObject,
} from '../../support/deployments.ts'
import { COMMAND } from '../../support/run-cli.ts'
import {
  START_WITHIN_MS,
  startControlPlane,
  type ControlPlane,
} from '../kubernetes/control-plane.ts'
import { isServing } from '../kubernetes/kubelet.ts'
import { goModule, run } from '../programs.ts'
import { becomes } from '../steps.ts'
import { ALL_PARTS, installChart } from './chart.ts'
import { createConfiguration } from './site.ts'

const RESTRICTED = { labels: { 'pod-security.kubernetes.io/enforce': 'restricted' } }
const OPERATOR = 'github.com/prometheus-operator/prometheus-operator@v0.92.1'
/** The last release whose manifest was not generated from the chart. */
const RELEASED = 'b25e749b'
/** The first release with a chart. */
const FIRST_CHART = '80a88800'

let plane: ControlPlane

beforeAll(async () => {
  plane = await startControlPlane()
  const definitions = join(await goModule(OPERATOR), 'example/prometheus-operator-crd')
  for (const kind of ['servicemonitors', 'prometheusrules']) {
    await shell(`kubectl create -f '${definitions}/monitoring.coreos.com_${kind}.yaml'`)
    await until(`the API has ${kind}`, () =>
      plane.api.list(`/apis/monitoring.coreos.com/v1/${kind}`),
    )
  }
  for (const name of ['shop', 'machines']) await plane.addNamespace(name)
}, START_WITHIN_MS)

afterAll(() => plane[Symbol.asyncDispose]())

/** Runs commands as the administrator of the cluster. */
async function shell(commands: string, cwd = plane.folder): Promise<string> {
  const functions = [`rollcall() { '${process.execPath}' '${join(ROOT, COMMAND)}' "$@"; }`]
  for (const name of ['helm', 'kubectl'] as const)
    functions.push(`${name}() { command '${(await findProgram(name)).path}' "$@"; }`)
  const env = { HOME: plane.folder, KUBECONFIG: plane.api.kubeconfig, DEPLOY }
  return run(['sh', '-ec', [...functions, commands].join('\n')], { cwd, env })
}

/** Plays the kubelet until a namespace has exactly `count` pods, and all are ready. */
async function runPods(namespace: string, count: number): Promise<void> {
  const states = async () => (await plane.kubelet.step(namespace)).map(isServing)
  await becomes(
    states,
    Array.from({ length: count }, () => true),
  )
}

/** Plays the kubelet until some commands have ended, and returns their output. */
async function withKubelet(namespace: string, commands: Promise<string>): Promise<string> {
  let hasEnded = false
  const ended = commands.finally(() => (hasEnded = true))
  const steps = until('the commands have ended', async () => {
    await plane.kubelet.step(namespace)
    return hasEnded || undefined
  })
  return (await Promise.all([ended, steps]))[0]
}

/** Returns the names of the pods to which a Service leads. */
async function podsBehind(namespace: string, service: string): Promise<readonly string[]> {
  type Slice = { endpoints: { targetRef: { name: string } }[] | null }
  const path = `/apis/discovery.k8s.io/v1/namespaces/${namespace}/endpointslices`
  const slices = await plane.api.list<Slice>(
    `${path}?labelSelector=kubernetes.io/service-name=${service}`,
  )
  return slices
    .flatMap(({ endpoints }) => endpoints?.map(({ targetRef }) => targetRef.name) ?? [])
    .sort()
}

async function namesAt(path: string): Promise<readonly string[]> {
  return (await plane.api.list<KubernetesObject>(path)).map(({ metadata }) => metadata.name)
}

function numbered(name: string, count: number): readonly string[] {
  return Array.from({ length: count }, (_, index) => `${name}-${index}`)
}

test('the steps of the manual install all parts, and each object that a pod needs exists', async () => {
  const cwd = await createConfiguration(join(plane.folder, 'manual'), false)
  const values: string[] = []
  const follow = async (heading: string, commands: string) => {
    values.push(manualBlocks(heading, 'yaml')[0])
    await writeFile(join(cwd, 'values.yaml'), values.join(''))
    return withKubelet('rollcall', shell(commands, cwd))
  }
  const install = manualCommands('Kubernetes')
  const enforce = 'kubectl label namespace rollcall pod-security.kubernetes.io/enforce=restricted\n'
  await follow('Kubernetes', install.replace(/^helm/m, `${enforce}$&`))
  const upgrade = /^helm.*/m.exec(install)?.[0] ?? ''
  const notes = await follow('Let pods find machines', upgrade)
  expect(notes.replaceAll(/^ {2}/gm, '')).toContain(
    manualBlocks('Let pods find machines', 'corefile')[0].trim(),
  )
  for (const part of ['The mirror', 'The Prometheus Operator'])
    await follow(part, manualCommands(part) + upgrade)
  await shell(manualBlocks('Check and change a release', 'sh')[1] ?? 'false', cwd)
  await runPods('rollcall', 5)

  const at = '/api/v1/namespaces/rollcall'
  const objects = [
    ...(await plane.kubelet.pods('rollcall')),
    await plane.api.call(
      '/apis/monitoring.coreos.com/v1/namespaces/rollcall/servicemonitors/rollcall',
    ),
  ]
  const needed = JSON.stringify(objects).matchAll(
    /(?<="(?:secret|secretRef|credentials)":{(?:"key":"\w+",)?"name":")[^"]+/g,
  )
  const secrets = (await namesAt(`${at}/secrets`)).filter((name) => !name.startsWith('sh.helm'))
  expect(new Set([...needed].flat())).toEqual(new Set(secrets))
  const ports = [
    { port: 8600, protocol: 'UDP' },
    { port: 8600, protocol: 'TCP' },
  ]
  expect(await plane.api.call(`${at}/services/rollcall-dns`)).toMatchObject({
    spec: { clusterIP: '10.96.0.53', ports },
  })
  for (const service of ['rollcall', 'rollcall-nodes', 'rollcall-dns'])
    await becomes(() => podsBehind('rollcall', service), numbered('rollcall', 3))

  await shell('helm -n rollcall uninstall rollcall')
  expect(await namesAt(`${at}/persistentvolumeclaims`)).toHaveLength(6)
})

test('releases with awkward names share a namespace, and each Service leads only to its own nodes', async () => {
  const namespace = '1'.repeat(63)
  await plane.addNamespace(namespace, RESTRICTED)
  const long = `1.${'x'.repeat(50)}`
  // A label of the user must not replace that of a selector.
  const pods = { labels: { 'app.kubernetes.io/name': 'rollcall' } }
  for (const name of ['rollcall', 'rollcall-mirror', `${long}a`, `${long}b`])
    await installChart(plane.api, { name, namespace, values: { ...ALL_PARTS, replicas: 1, pods } })
  // A node, two mirrors, a fetcher and its scaler.
  await runPods(namespace, 4 * 5)
  const sets = await namesAt(`/apis/apps/v1/namespaces/${namespace}/statefulsets`)
  expect(sets).toHaveLength(4)
  for (const name of sets) await becomes(() => podsBehind(namespace, name), [`${name}-0`])
})

test('an upgrade adds nodes, and removes them only when it is told the former number', async () => {
  const namespace = 'growing'
  await plane.addNamespace(namespace, RESTRICTED)
  const install = (values: object) => installChart(plane.api, { namespace, values })
  await install({})
  await runPods(namespace, 3)
  await install({ replicas: 5 })
  await runPods(namespace, 5)
  for (const values of [{}, { replicas: 1, shrinkFrom: 3 }])
    await expect(install(values)).rejects.toThrow('5 nodes run, but replicas is')
  await install({ shrinkFrom: 5 })
  await runPods(namespace, 3)
})

/** Reports that pods are not ready, and waits until their StatefulSet has noticed. */
async function breakPods(namespace: string, ...names: readonly string[]): Promise<void> {
  for (const pod of await plane.kubelet.pods(namespace))
    if (names.includes(pod.metadata.name)) await plane.kubelet.setReady(pod, false)
  await untilObserved(namespace)
}

/** Waits until the controller has acted on the present StatefulSet, and on the readiness of its pods. */
async function untilObserved(namespace: string): Promise<void> {
  type StatefulSet = {
    metadata: { generation: number }
    status: { observedGeneration: number; readyReplicas?: number }
  }
  await until('the controller is up to date', async () => {
    const path = `/apis/apps/v1/namespaces/${namespace}/statefulsets/rollcall`
    const { metadata, status } = await plane.api.call<StatefulSet>(path)
    const pods = await plane.kubelet.pods(namespace)
    const ready = pods.filter(({ status: { conditions } }) => conditions?.[0]?.status === 'True')
    const isCounted = (status.readyReplicas ?? 0) === ready.length
    return (status.observedGeneration === metadata.generation && isCounted) || undefined
  })
}

async function stoppingPods(namespace: string): Promise<readonly string[]> {
  await untilObserved(namespace)
  const pods = await plane.kubelet.pods(namespace)
  return pods.flatMap(({ metadata }) => (metadata.deletionTimestamp ? metadata.name : []))
}

function withTag(tag: string): object {
  return { image: { repository: 'example.org/rollcall', tag } }
}

test('Helm refuses a rollout that would cost the majority, and the steps of its message repair the pod first', async () => {
  const namespace = 'degraded'
  await plane.addNamespace(namespace, RESTRICTED)
  await shell(`git -C '${ROOT}' archive ${FIRST_CHART} deploy/helm | tar -x`)
  const chart = join(plane.folder, 'deploy/helm/rollcall')
  await installChart(plane.api, { namespace, chart, values: withTag('old') })
  await runPods(namespace, 3)
  await breakPods(namespace, 'rollcall-0')

  const upgrade = () => installChart(plane.api, { namespace, values: withTag('new') })
  const refusal = await upgrade().catch(String)
  expect(refusal).toContain('would stop rollcall-2 while rollcall-0 is not ready')
  expect(await stoppingPods(namespace)).toEqual([])

  const [hold = '', replace = '', resume = ''] = refusal.match(/kubectl .*/g) ?? []
  await shell(hold)
  expect(await upgrade()).toContain(resume)
  expect(await stoppingPods(namespace)).toEqual([])
  // Our kubelet ends a pod at once. If its successor appears before kubectl has begun to watch,
  // kubectl waits for the deletion of the successor.
  await shell(`${replace} --wait=false`)
  await runPods(namespace, 3)
  const tags = async () =>
    (
      await shell(
        `kubectl -n ${namespace} get pods -o 'jsonpath={.items[*].spec.containers[0].image}'`,
      )
    ).match(/(?<=:)\w+/g)
  expect(await tags()).toEqual(['new', 'old', 'old'])

  await shell(resume)
  await withKubelet(namespace, shell(`kubectl -n ${namespace} rollout status statefulset rollcall`))
  expect(await tags()).toEqual(['new', 'new', 'new'])
  expect(await upgrade()).not.toContain('OnDelete')
})

test('Helm accepts the upgrades of a degraded cluster that stop no pod of its majority', async () => {
  const namespace = 'repairing'
  await plane.addNamespace(namespace, RESTRICTED)
  const install = (values: object) => installChart(plane.api, { namespace, values })
  await install(withTag('good'))
  await runPods(namespace, 3)

  // The rollout of a bad image waits at the last pod, which is also the first that the next one replaces.
  await install(withTag('bad'))
  await becomes(() => stoppingPods(namespace), ['rollcall-2'])
  await plane.kubelet.step(namespace)
  await becomes(async () => (await plane.kubelet.pods(namespace)).length, 3)
  await untilObserved(namespace)
  await install(withTag('worse'))

  // The first pod breaks too. Only a return to the former image leaves the last ready pod alone.
  await breakPods(namespace, 'rollcall-0')
  await expect(install(withTag('other'))).rejects.toThrow('would stop rollcall-1')
  await install(withTag('good'))
  expect(await stoppingPods(namespace)).not.toContain('rollcall-1')
  await runPods(namespace, 3)

  await breakPods(namespace, 'rollcall-0')
  await install({ ...withTag('good'), service: { annotations: { team: 'infra' } } })
  expect(await stoppingPods(namespace)).toEqual([])
})

test('five nodes can spare one pod during a rollout, but not two', async () => {
  const namespace = 'five'
  await plane.addNamespace(namespace, RESTRICTED)
  const install = (tag: string) =>
    installChart(plane.api, { namespace, values: { ...withTag(tag), replicas: 5 } })
  await install('old')
  await runPods(namespace, 5)
  await breakPods(namespace, 'rollcall-0', 'rollcall-2')
  await expect(install('new')).rejects.toThrow('rollcall-0 and rollcall-2 are not ready')
  await runPods(namespace, 5)
  await breakPods(namespace, 'rollcall-0')
  await install('new')
  await becomes(() => stoppingPods(namespace), ['rollcall-4'])
})

test('the size of new volumes changes after the StatefulSet is deleted without its pods', async () => {
  const namespace = 'enlarged'
  await plane.addNamespace(namespace, RESTRICTED)
  const install = (size: string) =>
    installChart(plane.api, { namespace, values: { storage: { data: { size } } } })
  await install('20Gi')
  await runPods(namespace, 3)
  const pods = () => shell(`kubectl -n ${namespace} get pods -o custom-columns=:metadata.uid`)
  const before = await pods()
  await expect(install('40Gi')).rejects.toThrow('Forbidden')
  await shell(`kubectl -n ${namespace} delete statefulset rollcall --cascade=orphan`)
  await install('40Gi')
  await shell(`kubectl -n ${namespace} rollout status statefulset rollcall`)
  expect(await pods()).toBe(before)
})

test('the values for storage, scheduling and node ports reach their objects', async () => {
  const namespace = 'tuned'
  await plane.addNamespace(namespace, RESTRICTED)
  const scheduling = {
    nodeSelector: { pool: 'infra' },
    priorityClassName: 'system-cluster-critical',
  }
  const values = {
    image: { repository: 'example.org:5000/rollcall', tag: '1', pullSecrets: ['pull'] },
    storage: { data: { size: '50Gi', className: 'fast' } },
    antiAffinity: 'preferred',
    nacos: { enabled: true },
    service: { type: 'NodePort', nodePort: 30_070 },
    // As OpenShift needs it.
    pods: { ...scheduling, securityContext: { runAsUser: null, runAsGroup: null, fsGroup: null } },
  }
  await installChart(plane.api, { namespace, values })
  await runPods(namespace, 3)
  const read = (path: string) =>
    plane.api.call<{ spec: object }>(`/api/v1/namespaces/${namespace}/${path}`)
  const { spec } = await read('pods/rollcall-0')
  expect(spec).toMatchObject({
    ...scheduling,
    imagePullSecrets: [{ name: 'pull' }],
    containers: [{ image: 'example.org:5000/rollcall:1' }],
    affinity: { podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{}] } },
  })
  expect(spec).not.toHaveProperty('securityContext.runAsUser')
  expect(await read('services/rollcall')).toMatchObject({
    spec: { ports: [{ nodePort: 30_070 }, { nodePort: 31_070 }] },
  })
  const claim = { storageClassName: 'fast', resources: { requests: { storage: '50Gi' } } }
  expect(await read('persistentvolumeclaims/data-rollcall-0')).toMatchObject({ spec: claim })
  expect((await read('persistentvolumeclaims/backups-rollcall-0')).spec).not.toHaveProperty(
    'storageClassName',
  )
})

test.each([
  ['everywhere', {}, ['list endpointslices *', 'list namespaces *', 'list services *']],
  [
    'confined',
    { namespaces: ['shop'] },
    ['get namespaces shop', 'list endpointslices shop', 'list services shop'],
  ],
  [
    'exporting',
    { namespaces: ['shop'], nodePorts: true, export: ['billing'], into: 'machines' },
    [
      'get namespaces shop',
      'list nodes *',
      ...['endpointslices', 'services'].flatMap((kind) => [
        `list ${kind} shop`,
        ...['list', 'create', 'update', 'delete'].map((verb) => `${verb} ${kind} machines`),
      ]),
    ],
  ],
])(
  'the mirror in the namespace %s has the rights that it needs, and no others',
  async (namespace, mirror, rights) => {
    await plane.addNamespace(namespace, RESTRICTED)
    const values = { mirror: { enabled: true, name: 'east', ...mirror } }
    await installChart(plane.api, { namespace, values })
    await becomes(
      () => rightsOf(`system:serviceaccount:${namespace}:rollcall-mirror`),
      rights.toSorted(),
    )
  },
)

/** Returns what a user may do, as `VERB RESOURCE NAMESPACE`. `*` stands for all namespaces. */
async function rightsOf(user: string): Promise<readonly string[]> {
  const rights: string[] = []
  for (const resource of ['services', 'endpointslices', 'namespaces', 'nodes', 'pods', 'secrets']) {
    const group = resource === 'endpointslices' ? 'discovery.k8s.io' : ''
    for (const verb of ['get', 'list', 'create', 'update', 'patch', 'delete']) {
      for (const namespace of ['', 'shop', 'machines', 'default']) {
        const name = resource === 'namespaces' ? namespace : ''
        const spec = { user, resourceAttributes: { group, resource, verb, namespace, name } }
        const review = '/apis/authorization.k8s.io/v1/subjectaccessreviews'
        const { status } = await plane.api.call<{ status: { allowed: boolean } }>(review, { spec })
        if (status.allowed) rights.push(`${verb} ${resource} ${namespace || '*'}`)
        if (status.allowed && namespace === '') break
      }
    }
  }
  return rights.sort()
}

test('a cluster from the released manifest takes the new one, and then the chart, and keeps its volumes', async () => {
  const namespace = 'released'
  await plane.addNamespace(namespace, RESTRICTED)
  const released = join(plane.folder, 'released.yaml')
  await writeFile(
    released,
    await run(['git', 'show', `${RELEASED}:deploy/kubernetes/rollcall.yaml`]),
  )
  const rollOut = (command: string) =>
    withKubelet(
      namespace,
      shell(`${command}\nkubectl -n ${namespace} rollout status statefulset rollcall`),
    )
  const identities = () =>
    shell(
      `kubectl -n ${namespace} get statefulsets,services,persistentvolumeclaims -o custom-columns=:metadata.name,:metadata.uid`,
    )
  await rollOut(`kubectl -n ${namespace} apply -f '${released}'`)
  const before = await identities()
  expect(before).toContain('backups-rollcall-2')

  await rollOut(`kubectl -n ${namespace} apply -f '${MANIFEST}'`)
  await writeFile(join(plane.folder, 'values.yaml'), 'image: { repository: example.org/rollcall }')
  await rollOut(manualCommands('Without Helm').replace('-n rollcall', `-n ${namespace}`))
  expect(await identities()).toBe(before)

  // kubectl has set these fields, and the first command of Helm has left them as they were.
  await installChart(plane.api, { namespace, values: { replicas: 5 } })
  await runPods(namespace, 5)
})
