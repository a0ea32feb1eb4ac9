/**
 * Runs the real Helm on the chart. Without an API server, it has no cluster to call.
 *
 * @module
 */

import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { Child, temporaryFolder } from '@rollcall/runtime/testing'
import { findProgram } from '../../../../scripts/programs/conda.ts'
import { CHART } from '../../../../scripts/chart/manifest.ts'
import { objectsOf, type KubernetesObject } from '../../support/deployments.ts'
import type { ApiServer } from '../../../../bench/src/tools/kube-apiserver.ts'

/** Values that turn on each part. They need the namespaces `shop` and `machines`. */
export const ALL_PARTS = {
  dns: { enabled: true },
  nacos: { enabled: true },
  link: { enabled: true },
  mirror: {
    enabled: true,
    name: 'east',
    namespaces: ['shop'],
    nodePorts: true,
    export: ['billing', 'pay-*'],
    into: 'machines',
  },
  fetchers: { enabled: true, remoteWrite: 'http://prometheus:9090/api/v1/write' },
  serviceMonitor: { enabled: true },
  prometheusRule: { enabled: true },
}

export interface Release {
  /** Default: `rollcall`. */
  readonly name?: string
  /** Default: `rollcall`. */
  readonly namespace?: string
  /** `image` has a default. */
  readonly values?: object
  /** The folder of another version of the chart. */
  readonly chart?: string
}

/** Returns the objects of a release. Rejects with the message of Helm. */
export async function renderChart(release: Release = {}): Promise<readonly KubernetesObject[]> {
  return objectsOf(await helm(['template', release.name ?? 'rollcall'], release))
}

/** Installs or upgrades a release in an existing namespace, and returns its notes. */
export function installChart(api: ApiServer, release: Release = {}): Promise<string> {
  return helm(['upgrade', '--install', release.name ?? 'rollcall'], release, api)
}

/** Returns the stdout of a command of Helm whose next argument is the chart. */
export async function helm(
  command: readonly string[],
  { namespace = 'rollcall', values, chart = CHART }: Release,
  api?: ApiServer,
): Promise<string> {
  await using folder = await temporaryFolder()
  const file = join(folder.path, 'values.json')
  const image = { repository: 'registry.example.org/rollcall' }
  await writeFile(file, JSON.stringify({ image, ...values }))
  await using child = new Child({
    program: (await findProgram('helm')).path,
    args: [...command, chart, '--namespace', namespace, '--values', file],
    env: { HOME: folder.path, KUBECONFIG: api?.kubeconfig ?? join(folder.path, 'none') },
  })
  await child.succeed()
  return child.stdout.join('\n')
}
