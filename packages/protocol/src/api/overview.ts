import { Type } from 'typebox'
import { media, type Routes } from './route.ts'

export const OVERVIEW_ROUTES = {
  'GET /overview': {
    id: 'watchOverview',
    summary: 'All services in brief, and what changes in the catalog, as server-sent events',
    description: `For dashboards. The stream combines changes that are close in time, and does not resume: each connection begins with all services.
A caller receives only the services and keys that it may read. \`leases\` and \`sessions\` are 0 unless it may read the area \`operator\`, and \`keys\` is 0 unless it may read that area or all keys.`,
    needs: 'nothing',
    answers: { 200: media('text/event-stream', Type.String()) },
    errors: ['too_many_watchers', 'shutting_down'],
  },
} satisfies Routes
