/**
 * Connects the gauges of the files that a node follows.
 *
 * @module
 */

import type { FollowedFiles } from '@rollcall/runtime/files'
import type { TlsFiles } from '../security/index.ts'
import type { Metrics } from '../telemetry/index.ts'
import type { ConfigReload } from './config-reload.ts'

export interface NodeFiles {
  readonly config?: Pick<ConfigReload, 'problem' | 'pending'> | undefined
  readonly access: Pick<FollowedFiles<unknown>, 'problem'> | undefined
  readonly tls: FollowedFiles<TlsFiles> | undefined
}

export function gaugeFiles(metrics: Metrics, { access, tls, config }: NodeFiles): void {
  metrics.optionsPending.collect(() => config?.pending.length ?? 0)
  metrics.fileProblems.collect(function* () {
    if (config) yield ['config', Number(config.problem !== undefined)]
    if (access) yield ['access', Number(access.problem !== undefined)]
    if (tls) yield ['tls', Number(tls.problem !== undefined)]
  })
  metrics.certificateExpiry.collect(function* () {
    if (!tls) return
    const { expiresMs, authoritiesExpireMs } = tls.current
    yield ['tls-cert', expiresMs / 1_000]
    if (authoritiesExpireMs !== undefined) yield ['tls-client-ca', authoritiesExpireMs / 1_000]
  })
}
