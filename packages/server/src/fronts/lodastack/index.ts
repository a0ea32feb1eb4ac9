/**
 * The protocol of lodastack's registry, under `/api/v1`, for its agents, consumers and web page.
 * `docs/reference/lodastack.md` lists the differences from the original.
 *
 *      request ─┬─▶ form-fields ─┬─▶ namespace-routes ──────────────▶ the tree
 *               │                ├─▶ resource-reads, -writes ─▶ rows ▶ resources, search
 *               │                └─▶ status-routes
 *               ├─▶ bodies ──────┬─▶ resource-writes, -lists ─▶ rows ▶ resources
 *               │                └─▶ agent-routes ─┬─▶ machine-changes ▶ machines
 *               │                                  └─▶ reports ───────▶ infra.machine
 *               └─▶ backup-routes ─────────────────────────────────▶ backups
 *
 * @module
 */

import type { Clock, Logger } from '@rollcall/runtime'
import type { FastifyInstance, FastifyPluginAsync } from 'fastify'
import { answerFailures } from '../shared/answer-failures.ts'
import { takeAsJson } from '../shared/body-parsers.ts'
import { takeForms } from '../shared/form-fields.ts'
import type { Readiness } from '../../http/readiness.ts'
import { addAgentReads, addAgentWrites } from './agent-routes.ts'
import { fail } from './answers.ts'
import { addBackupRoutes } from './backup-routes.ts'
import { addNamespaceWrites, getNamespaces } from './namespace-routes.ts'
import { addResourceLists } from './resource-lists.ts'
import { listResources, searchResources } from './resource-reads.ts'
import { addResourceForms, addResourceWrites } from './resource-writes.ts'
import { addStatusRoutes } from './status-routes.ts'

export interface LodastackOptions {
  readonly readiness: Readiness
  readonly limits: {
    readonly catalogBodyMaxBytes: number
    readonly restoreBodyMaxBytes: number
  }
  /** The ttl of a machine after a report of its agent. */
  readonly reportTtlMs: number
  readonly clock: Clock
  readonly log: Logger
}

const PREFIX = '/api/v1'

export const lodastackRoutes: FastifyPluginAsync<LodastackOptions> = async (app, options) => {
  await app.register(
    async (api) => {
      answerFailures(api, { ...options, answer: fail })
      await api.register(async (forms) => {
        takeForms(forms)
        addFormRoutes(forms, options)
      })
      await api.register(async (json) => {
        json.removeAllContentTypeParsers()
        // Ignore the content type, since curl sends that of a form by default.
        takeAsJson(json, { types: '*', clock: options.clock })
        addJsonRoutes(json, options)
      })
      await api.register(async (backups) => {
        addBackupRoutes(backups, options)
      })
    },
    { prefix: PREFIX },
  )
}

function addFormRoutes(api: FastifyInstance, options: LodastackOptions): void {
  readView(api)
  addNamespaceWrites(api)
  addReads(api)
  addResourceForms(api)
  addAgentReads(api, options)
  addStatusRoutes(api)
}

function addJsonRoutes(api: FastifyInstance, options: LodastackOptions): void {
  const { limits } = options
  readView(api)
  addResourceWrites(api, limits.catalogBodyMaxBytes)
  addResourceLists(api, limits.catalogBodyMaxBytes)
  addAgentWrites(api, options)
}

/** Further prefixes under which the original serves reads, for machines and for its other services. */
const ALIASES = {
  ns: ['', '/router', '/alarm', '/event'],
  resource: ['', '/agent', '/router', '/alarm', '/event'],
  search: ['', '/event'],
} as const

function addReads(api: FastifyInstance): void {
  const schema = { hide: true }
  for (const before of ALIASES.ns) api.get(`${before}/ns`, { schema }, getNamespaces)
  for (const before of ALIASES.resource) api.get(`${before}/resource`, { schema }, listResources)
  for (const before of ALIASES.search)
    api.get(`${before}/resource/search`, { schema }, searchResources)
}

/** Delays requests until the node has a view of the catalog. */
function readView(api: FastifyInstance): void {
  api.addHook('preHandler', async ({ operations }) => {
    await operations.catalog.readable({})
  })
}
