/**
 * Backup and restore of the catalog as one file.
 *
 * @module
 */

import { BACKUP_TYPE, invalidArgument } from '@rollcall/protocol'
import { restoreFrom, sendBackup, takeStreams } from '../../shared/backup-exchange.ts'
import { route, SENT } from '../../shared/declared-routes.ts'
import type { Routes } from '../../shared/front.ts'
import { tellWritten } from '../catalog-reads.ts'

export const backupRoutes: Routes = async (app, options) => {
  takeStreams(app)

  route(app, 'GET /backup', {
    config: { answers: [BACKUP_TYPE, 'application/octet-stream', 'application/json'] },
    handle: async (request, reply) => {
      await sendBackup({ ...options, mayBeStale: request.query.stale === '1' }, request, reply)
      return SENT
    },
  })

  route(app, 'POST /restore', {
    bodyLimit: options.limits.restoreBodyMaxBytes,
    handle: async (request, reply) => {
      const { ns, dryRun, consulServices } = request.query
      const isDryRun = dryRun === '1'
      const withSelfRegistered = consulServices === '1'
      if (withSelfRegistered && ns !== undefined) {
        const message =
          'A subtree contains no Consul services. Omit them, or restore the whole catalog.'
        throw invalidArgument(message, { field: 'consulServices' })
      }
      const answer = await restoreFrom(options, reply, { isDryRun, withSelfRegistered, ns })
      tellWritten(reply, answer)
      const { isBehind: _isBehind, selfRegistered, ...body } = answer
      return { ...body, ...(selfRegistered && { consulServices: selfRegistered }) }
    },
  })

  route(app, 'GET /restore', ({ operations }) => {
    const { state, generation, progress, error } = operations.catalog.backups.status()
    return { state, generation, progress: progress ?? null, ...(error && { error }) }
  })
}
