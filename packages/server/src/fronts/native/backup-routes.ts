/**
 * Backup and restore of the catalog as one file.
 *
 * @module
 */

import type { Readable } from 'node:stream'
import {
  BACKUP_TYPE,
  invalidArgument,
  Problem,
  RestoreAnswer,
  RestoreStatus,
} from '@rollcall/protocol'
import type { Logger } from '@rollcall/runtime'
import type { FastifyPluginAsync } from 'fastify'
import { Type, type Static } from 'typebox'
import { restoreFrom, sendBackup, takeStreams } from '../shared/backup-exchange.ts'
import { tellWritten } from './catalog-reads.ts'

const closed = { additionalProperties: false } as const
const NoQuery = Type.Object({}, closed)
const BackupQuery = Type.Object(
  {
    stale: Type.Optional(
      Type.Enum(['0', '1'], {
        description: '1: without a majority, return a backup that may lack the last writes.',
      }),
    ),
  },
  closed,
)
const RestoreQuery = Type.Object(
  {
    ns: Type.Optional(Type.String({ description: 'Restore only this namespace and those below.' })),
    dryRun: Type.Optional(
      Type.Enum(['0', '1'], { description: '1: check the backup without restoring it.' }),
    ),
    consulServices: Type.Optional(
      Type.Enum(['0', '1'], {
        description: "1: add the backup's registrations of Consul's agent API to the present ones.",
      }),
    ),
  },
  closed,
)

const tags = ['backup']
/** The schema accepts any content; the catalog checks the file line by line. */
const File = {
  content: {
    [BACKUP_TYPE]: {
      schema: Type.Unknown({ description: 'NDJSON, as `GET /backup` returns it.' }),
    },
  },
}
const response = { '4xx': Problem, '5xx': Problem }

const SCHEMAS = {
  backup: {
    operationId: 'getBackup',
    summary: 'Back up the whole catalog as one file',
    tags,
    querystring: BackupQuery,
    response: { ...response, 200: File },
  },
  restore: {
    operationId: 'restoreBackup',
    summary: 'Replace the content of the catalog, or one subtree, with a backup',
    tags,
    querystring: RestoreQuery,
    body: File,
    response: { ...response, 200: RestoreAnswer },
  },
  status: {
    operationId: 'getRestoreStatus',
    summary: 'The progress of a restore',
    tags,
    querystring: NoQuery,
    response: { ...response, 200: RestoreStatus },
  },
}

export interface BackupRoutesOptions {
  readonly limits: { readonly restoreBodyMaxBytes: number }
  readonly log: Logger
}

export const backupRoutes: FastifyPluginAsync<BackupRoutesOptions> = async (app, options) => {
  takeStreams(app)

  app.get<{ Querystring: Static<typeof BackupQuery> }>(
    '/backup',
    { schema: SCHEMAS.backup, config: { answers: [BACKUP_TYPE, 'application/json'] } },
    (request, reply) =>
      sendBackup({ ...options, mayBeStale: request.query.stale === '1' }, request, reply),
  )

  app.post<{ Querystring: Static<typeof RestoreQuery>; Body: Readable | undefined }>(
    '/restore',
    { schema: SCHEMAS.restore, bodyLimit: options.limits.restoreBodyMaxBytes },
    async (request, reply): Promise<RestoreAnswer> => {
      const { ns, dryRun, consulServices } = request.query
      const [isDryRun, withConsulServices] = [dryRun === '1', consulServices === '1']
      if (withConsulServices && ns !== undefined) {
        const message =
          'A subtree has no services of Consul. Omit them, or restore the whole catalog.'
        throw invalidArgument(message, { field: 'consulServices' })
      }
      const answer = await restoreFrom(options, request, {
        reply,
        isDryRun,
        withConsulServices,
        ns,
      })
      tellWritten(reply, answer)
      const { isBehind: _isBehind, ...body } = answer
      return body
    },
  )

  app.get('/restore', { schema: SCHEMAS.status }, ({ operations }): RestoreStatus => {
    const { state, generation, progress, error } = operations.catalog.backups.status()
    return { state, generation, progress: progress ?? null, ...(error && { error }) }
  })
}
