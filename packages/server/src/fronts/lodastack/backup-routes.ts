/**
 * Backup and restore, with the same file format as the native API.
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol'
import type { FastifyInstance, FastifyRequest } from 'fastify'
import { restoreFrom, sendBackup, takeStreams } from '../shared/backup-exchange.ts'
import { refusal } from '../../http/problem.ts'
import type { FrontOptions } from '../shared/front.ts'
import { sendData } from './answers.ts'

/**
 * Adds the routes under both the paths in the original server's code and those in its
 * documentation.
 */
export function addBackupRoutes(api: FastifyInstance, options: FrontOptions): void {
  const bodyLimit = options.limits.restoreBodyMaxBytes
  takeStreams(api)
  for (const before of ['/db', '']) {
    api.get(`${before}/backup`, (request, reply) => sendBackup(options, request, reply))

    api.route({
      method: ['POST', 'PUT'],
      url: `${before}/restore`,
      bodyLimit,
      handler: async (request, reply) => {
        const isDryRun = isDryRunIn(request)
        const { generation, revision, count } = await restoreFrom(options, reply, { isDryRun })
        return sendData(reply, { generation, revision, count, ...(isDryRun && { dryRun: true }) })
      },
    })

    // The original restores with a GET, from a path on the disk of the node.
    api.get(`${before}/restore`, (_request, reply) => {
      void reply.header('allow', 'POST, PUT')
      throw refusal(
        'method_not_allowed',
        'Send the backup file as the body of a POST or PUT request; a path is not supported.',
      )
    })
  }
}

/**
 * Reads `dryRun`, and rejects unknown parameters: if a misspelled `dryRun` were ignored, the
 * restore would replace the whole catalog.
 */
function isDryRunIn({ query }: FastifyRequest): boolean {
  // The original's clients name a path in `file`.
  const { dryRun = '0', file: _file, ...others } = query as Readonly<Record<string, unknown>>
  const [field] = Object.keys(others)
  if (field !== undefined) {
    throw invalidArgument(`A restore has no parameter "${field}"; it takes only dryRun.`, { field })
  }
  if (dryRun === '0' || dryRun === '1') return dryRun === '1'
  throw invalidArgument('dryRun must be 0 or 1.', { field: 'dryRun' })
}
