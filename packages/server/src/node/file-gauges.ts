/**
 * Connects the gauges of the files that a node follows.
 *
 * @module
 */

import type { FollowedFiles } from '@rollcall/runtime/files'
import type { TlsFiles } from '../security/index.ts'
import type { Metrics } from '../telemetry/index.ts'

export interface NodeFiles {
  readonly access: Pick<FollowedFiles<unknown>, 'problem'> | undefined
  readonly tls: FollowedFiles<TlsFiles> | undefined
}

export function gaugeFiles(metrics: Metrics, { access, tls }: NodeFiles): void {
  metrics.fileProblems.collect(function* () {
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
