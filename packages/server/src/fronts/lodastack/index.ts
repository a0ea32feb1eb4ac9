/**
 * The protocol of lodastack's registry, under `/api/v1`, for its agents, consumers and web page.
 * `docs/reference/lodastack.md` lists the differences from the original.
 *
 *      request ─┬─▶ form-fields ─┬─▶ namespace-routes ──────────────▶ the tree
 *               │                ├─▶ resource-reads, -writes ─▶ rows ▶ resources, search
 *               │                ├─▶ group-, user-, dashboard-routes ▶ own-records ▶ resources
 *               │                ├─▶ sign-in-routes ────────────────▶ principals
 *               │                └─▶ status-routes
 *               ├─▶ bodies ──────┬─▶ resource-writes, -lists ─▶ rows ▶ resources
 *               │                └─▶ agent-routes ──▶ report ─────────▶ machines, their reports
 *               └─▶ backup-routes ─────────────────────────────────▶ backups
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol'
import type { FastifyInstance } from 'fastify'
import { toOperate } from '../../operations/index.ts'
import { answerFailures } from '../shared/answer-failures.ts'
import { takeAsJson } from '../shared/requests/body-parsers.ts'
import { FormFields, takeForms } from '../shared/requests/form-fields.ts'
import { below, type FrontOptions } from '../shared/front.ts'
import { addAgentReads, addAgentWrites } from './agent-routes.ts'
import { fail, sendData } from './answers.ts'
import { addBackupRoutes } from './backup-routes.ts'
import { addDashboardForms, addDashboardWrites } from './dashboard-routes.ts'
import { addGroupRoutes } from './people/group-routes.ts'
import { addNamespaceWrites, getNamespaces } from './namespace-routes.ts'
import { addResourceLists } from './resources/resource-lists.ts'
import { listResources, searchResources } from './resources/resource-reads.ts'
import { addResourceForms, addResourceWrites } from './resources/resource-writes.ts'
import { addSignInRoutes } from './people/sign-in-routes.ts'
import { addUserRoutes } from './people/user-routes.ts'

export const lodastackRoutes = below('/api/v1', async (api, options) => {
  answerFailures(api, options.readiness, fail)
  await api.register(formRoutes, options)
  await api.register(async (forms) => {
    takeForms(forms)
    addSignInRoutes(forms, options)
  })
  await api.register(jsonRoutes, options)
  await api.register(async (backups) => {
    addBackupRoutes(backups, options)
  })
})

async function formRoutes(api: FastifyInstance, options: FrontOptions): Promise<void> {
  takeForms(api)
  readView(api)
  addNamespaceWrites(api)
  addReads(api, options)
  addResourceForms(api)
  addAgentReads(api, options.clock)
  addStatusRoutes(api)
  addGroupRoutes(api)
  addUserRoutes(api)
  addDashboardForms(api)
}

async function jsonRoutes(api: FastifyInstance, { limits, clock }: FrontOptions): Promise<void> {
  api.removeAllContentTypeParsers()
  // Ignore the content type, since curl sends a form type by default.
  takeAsJson(api, { types: '*', clock })
  readView(api)
  addResourceWrites(api, limits.catalogBodyMaxBytes)
  addResourceLists(api, limits.catalogBodyMaxBytes)
  addAgentWrites(api)
  addDashboardWrites(api, limits.catalogBodyMaxBytes)
}

/** Further prefixes under which the original serves reads, for machines and for its other services. */
const ALIASES = {
  ns: ['', '/router', '/alarm', '/event'],
  resource: ['', '/agent', '/router', '/alarm', '/event'],
  search: ['', '/event'],
} as const

function addReads(api: FastifyInstance, { clock }: FrontOptions): void {
  for (const before of ALIASES.ns) api.get(`${before}/ns`, getNamespaces)
  const reads = [
    ['/resource', ALIASES.resource, listResources],
    ['/resource/search', ALIASES.search, searchResources],
  ] as const
  for (const [path, aliases, read] of reads) {
    for (const before of aliases) {
      const reader = before === '' ? 'page' : 'service'
      api.get(before + path, (request, reply) => read(request, reply, { reader, clock }))
    }
  }
}

/** Delays requests until the node has a view of the catalog. Rejects a write that asks for a dry run. */
function readView(api: FastifyInstance): void {
  api.addHook('preHandler', async (request) => {
    if (request.method !== 'GET' && new FormFields(request).has('dryRun')) {
      throw invalidArgument('Only a restore has a dry run; omit dryRun.', { field: 'dryRun' })
    }
    await request.operations.catalog.readable({})
  })
}

/** Adds `/peer` and `/stats`: the status of the registry itself. */
function addStatusRoutes(api: FastifyInstance): void {
  api.get('/peer', (request, reply) => {
    const { cluster } = request.operations
    const members = cluster.members().filter(({ state }) => state !== 'removed')
    const peers = members.map(({ address, self }) => [
      address,
      // Every node accepts writes, so clients need not look for the leader.
      { api: address, role: self ? 'Leader' : 'Follower' },
    ])
    return sendData(reply, Object.fromEntries(peers))
  })

  api.get('/stats', (request, reply) => {
    request.operations.demand('catalog.status', [toOperate('read')])
    const { catalog } = request.operations
    const { state, revision, viewRevision, keys, leases, sizeBytes, quotaBytes } = catalog.status()
    const sizes = { keys, leases, sizeBytes, quotaBytes: quotaBytes ?? null }
    return sendData(reply, { state, revision, viewRevision, ...sizes })
  })
}
