/**
 * The list of Sentinel's applications, and the search for them and their machines.
 *
 * @module
 */

import { Problem, SentinelAppList } from '@rollcall/protocol'
import type { FastifyPluginAsync } from 'fastify'
import { Type, type Static } from 'typebox'
import { nextOf, pageOf, PAGING } from '../cursors.ts'

export interface AppListOptions {
  readonly limits: { readonly pageMax: number }
}

const ListQuery = Type.Object(
  {
    search: Type.Optional(
      Type.String({
        maxLength: 512,
        description:
          'Words, in any letter case. Each must be a part of the name of the application, or of `IP:PORT` or the host name of one machine.',
      }),
    ),
    ...PAGING,
  },
  { additionalProperties: false },
)

const schema = {
  operationId: 'listSentinelApps',
  summary: "Sentinel's applications that have machines or rules, by name",
  tags: ['sentinel'],
  querystring: ListQuery,
  response: { 200: SentinelAppList, '4xx': Problem },
}

export const appListRoutes: FastifyPluginAsync<AppListOptions> = async (app, { limits }) => {
  app.get<{ Querystring: Static<typeof ListQuery> }>(
    '/sentinel/apps',
    { schema },
    async ({ operations, query }): Promise<SentinelAppList> => {
      const { search = '' } = query
      const list = ['sentinel', search]
      const { limit, after } = pageOf(query, list, limits.pageMax)
      const apps: SentinelAppList['apps'] = []
      for (const summary of operations.sentinel.list({ search, after })) {
        if (apps.length === limit) return { apps, next: nextOf(apps.at(-1)?.app, list) }
        apps.push(summary)
      }
      return { apps, next: null }
    },
  )
}
