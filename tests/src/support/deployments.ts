/**
 * Reads from the files in `deploy/` how they start their nodes, and what they ask Prometheus.
 *
 * @module
 */

import { readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { ROOT } from '@rollcall/runtime/testing'
import { parse, parseAllDocuments } from 'yaml'

type Env = Readonly<Record<string, string>>

export interface DeployedNode {
  readonly hostname: string
  /** The name that leads other nodes to it. */
  readonly dnsName: string
  /** The words after `rollcall`. */
  readonly args: readonly string[]
  /** Without the secret. */
  readonly env: Env
  /** The folders that it may write and that survive it. */
  readonly volumes: readonly string[]
}

interface ComposeService {
  readonly hostname: string
  readonly command: readonly string[]
  readonly environment: Env
  readonly volumes: readonly string[]
}

export interface Container {
  readonly args: readonly string[]
  readonly env: readonly { readonly name: string; readonly value?: string }[]
  readonly readinessProbe?: { readonly httpGet: { readonly path: string } }
  readonly volumeMounts: readonly { readonly name: string; readonly mountPath: string }[]
}

/** The fields that tests read. Each kind has only some of `spec`. */
export interface KubernetesObject {
  readonly apiVersion: string
  readonly kind: string
  readonly metadata: {
    readonly name: string
    readonly namespace?: string
    readonly labels: Env
  }
  readonly spec: {
    readonly replicas: number
    readonly serviceName: string
    readonly template: { readonly spec: { readonly containers: readonly [Container] } }
    readonly volumeClaimTemplates: readonly { readonly metadata: { readonly name: string } }[]
  }
}

export const DEPLOY = join(ROOT, 'deploy')
export const DEPLOYMENTS = {
  systemd: systemdNodes,
  compose: composeNodes,
  kubernetes: () => podNodes(objectsOf(deployed('kubernetes/rollcall.yaml'))),
}
export const GUIDES = ['docs/operate/production.md', 'docs/operate/containers.md']
/** That of the manual. */
const NAMESPACE = 'rollcall'

export function deployed(file: string): string {
  return readFileSync(join(DEPLOY, file), 'utf8')
}

/**
 * Returns the blocks of a language after a heading. `pages` are relative to the checkout, and by
 * default the guides to a deployment and their reference.
 */
export function manualBlocks(
  heading: string,
  language: string,
  pages: readonly string[] = [...GUIDES, 'docs/reference/deploy.md'],
): readonly [string, ...string[]] {
  const manual = pages.map((page) => readFileSync(resolve(ROOT, page), 'utf8')).join('')
  const [, section = ''] = manual.split(`# ${heading}\n`)
  const blocks = section.matchAll(new RegExp(`^\`\`\`${language}\\n(.*?)^\`\`\``, 'gms'))
  const [first, ...others] = [...blocks].map(([, block = '']) => block)
  if (first === undefined) throw new Error(`The manual has no ${language} below "${heading}".`)
  return [first, ...others]
}

/** Returns the first block of shell commands below a heading. */
export function manualCommands(heading: string): string {
  return manualBlocks(heading, 'sh')[0]
}

/** Returns the words of a setting of a unit. */
export function unitSetting(unit: string, name: string): readonly string[] {
  const line = new RegExp(`^${name}=(.*)$`, 'm').exec(deployed(`systemd/${unit}`))
  return line?.[1]?.split(' ') ?? []
}

export function objectsOf(manifest: string): readonly KubernetesObject[] {
  return parseAllDocuments(manifest).map((document) => document.toJS() as KubernetesObject)
}

export function objectIn(
  objects: readonly KubernetesObject[],
  kind: string,
  name?: string,
): KubernetesObject {
  const found = objects.find(
    (one) => one.kind === kind && one.metadata.name === (name ?? one.metadata.name),
  )
  if (!found) throw new Error(`The manifest has no ${kind} ${name ?? ''}.`)
  return found
}

/** Returns how a Deployment starts its container. */
export function deploymentPod(
  objects: readonly KubernetesObject[],
  name: string,
): Pick<DeployedNode, 'args' | 'env'> {
  const [container] = objectIn(objects, 'Deployment', name).spec.template.spec.containers
  return { args: container.args, env: variablesOf(container) }
}

export function alertRules(): readonly { readonly alert?: string; readonly expr: string }[] {
  type Rules = { groups: { rules: { alert?: string; expr: string }[] }[] }
  return (parse(deployed('prometheus/alerts.yaml')) as Rules).groups.flatMap(({ rules }) => rules)
}

export function dashboardQueries(): readonly string[] {
  type Dashboard = { panels: { targets?: { expr: string }[] }[] }
  const { panels } = JSON.parse(deployed('grafana/dashboard.json')) as Dashboard
  return panels.flatMap(({ targets = [] }) => targets.map(({ expr }) => expr))
}

function systemdNodes(): readonly DeployedNode[] {
  const setting = (name: string) => unitSetting('rollcall.service', name)
  const names = /--nodes (\S+)/.exec(manualCommands('2. Create the configuration'))?.[1] ?? ''
  const list = names.replaceAll(/,|$/g, ':7070$&')
  return names.split(',').map((hostname) => {
    return {
      hostname,
      dnsName: hostname,
      args: setting('ExecStart').slice(1),
      env: { ROLLCALL_JOIN: list },
      volumes: [`/var/lib/${setting('StateDirectory').join('')}`, ...setting('ReadWritePaths')],
    }
  })
}

function composeNodes(): readonly DeployedNode[] {
  type File = { services: Record<string, ComposeService> }
  const { services } = parse(deployed('docker/compose.yaml'), { merge: true }) as File
  return Object.entries(services).map(([dnsName, { hostname, command, environment, volumes }]) => ({
    hostname,
    dnsName,
    args: command,
    env: environment,
    volumes: volumes.flatMap((volume) => /^\w+:([^:]+)$/.exec(volume)?.[1] ?? []),
  }))
}

function variablesOf({ env }: Container): Env {
  return Object.fromEntries(
    env.map(({ name, value = NAMESPACE }) => [name, value.replaceAll('$(NAMESPACE)', NAMESPACE)]),
  )
}

export function podNodes(objects: readonly KubernetesObject[]): readonly DeployedNode[] {
  const set = objectIn(objects, 'StatefulSet')
  return Array.from({ length: set.spec.replicas }, (_, index) =>
    podNode(set, `${set.metadata.name}-${index}`, set.spec.template.spec.containers[0]),
  )
}

/** Returns the node in a pod of a StatefulSet. During a rollout, pods differ in their containers. */
export function podNode(
  { spec }: KubernetesObject,
  hostname: string,
  container: Container,
): DeployedNode {
  const claims = spec.volumeClaimTemplates.map(({ metadata }) => metadata.name)
  return {
    hostname,
    dnsName: `${hostname}.${spec.serviceName}.${NAMESPACE}.svc`,
    args: container.args,
    env: variablesOf(container),
    volumes: container.volumeMounts.flatMap(({ name, mountPath }) =>
      claims.includes(name) ? mountPath : [],
    ),
  }
}
