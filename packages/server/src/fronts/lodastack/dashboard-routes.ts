/**
 * `/dashboard`: the graphs of lodastack's page. `dindex`, `pindex` and `tindex` select a dashboard, a
 * panel and a target.
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol'
import type { FastifyInstance } from 'fastify'
import { FormFields } from '../shared/requests/form-fields.ts'
import { sendData } from './answers.ts'
import { Body } from './bodies.ts'
import {
  dashboardsOf,
  editDashboards,
  readDashboard,
  readPanel,
  readTarget,
  type Dashboard,
  type Panel,
} from './dashboards.ts'
import { pathOf } from './ns.ts'

type Edit = (all: Dashboard[], fields: FormFields, body: unknown) => unknown
/** By method and path. */
type Edits = Readonly<Record<string, Edit>>

const WITH_FORM: Edits = {
  'PUT /dashboard': (all, fields) => (dashboardIn(all, fields).title = fields.required('title')),
  'DELETE /dashboard': (all, fields) => all.splice(select(all, fields, 'dindex').at, 1),
  'PUT /dashboard/panel': (all, fields) => {
    const panel = panelIn(all, fields)
    panel.title = fields.text('title') || panel.title
    panel.type = fields.text('type') || panel.type
  },
  'DELETE /dashboard/panel': (all, fields) => {
    const { panels } = dashboardIn(all, fields)
    panels.splice(select(panels, fields, 'pindex').at, 1)
  },
  'DELETE /dashboard/target': (all, fields) => {
    const { targets } = panelIn(all, fields)
    targets.splice(select(targets, fields, 'tindex').at, 1)
  },
}

const WITH_JSON: Edits = {
  'POST /dashboard': (all, _fields, body) => {
    if (!Array.isArray(body)) throw invalidArgument('The body must be a JSON list of dashboards.')
    all.length = 0
    for (const item of body) all.push(readDashboard(new Body(item)))
  },
  'POST /dashboard/add': (all, _fields, body) => all.push(readDashboard(new Body(body))),
  'POST /dashboard/panel': (all, fields, body) =>
    dashboardIn(all, fields).panels.push(readPanel(new Body(body))),
  'PUT /dashboard/panel/order': (all, fields, body) => {
    const dashboard = dashboardIn(all, fields)
    dashboard.panels = reordered(dashboard.panels, body)
  },
  'POST /dashboard/target': (all, fields, body) =>
    panelIn(all, fields).targets.push(readTarget(new Body(body))),
  'PUT /dashboard/target': (all, fields, body) => {
    const { targets } = panelIn(all, fields)
    targets[select(targets, fields, 'tindex').at] = readTarget(new Body(body))
  },
}

/** Adds the routes whose parameters are in a form or in the query. */
export function addDashboardForms(api: FastifyInstance): void {
  api.get('/dashboard', (request, reply) => {
    const { operations } = request
    const ns = pathOf(new FormFields(request).text('ns'), operations.catalog.namespaces)
    return sendData(
      reply,
      dashboardsOf(operations, ns).map(({ title, panels }) => ({ title, panels })),
    )
  })
  addEdits(api, WITH_FORM)
}

/** Adds the routes whose bodies are JSON. */
export function addDashboardWrites(api: FastifyInstance, bodyLimit: number): void {
  addEdits(api, WITH_JSON, { bodyLimit })
}

function addEdits(api: FastifyInstance, edits: Edits, limits: { bodyLimit?: number } = {}): void {
  for (const [line, edit] of Object.entries(edits)) {
    const [method = '', url = ''] = line.split(' ')
    api.route({
      method,
      url,
      ...limits,
      handler: async (request, reply) => {
        const { operations, body } = request
        const fields = new FormFields(request)
        const ns = pathOf(fields.text('ns'), operations.catalog.namespaces)
        await editDashboards(operations, ns, (all) => edit(all, fields, body))
        return sendData(reply, 'OK')
      },
    })
  }
}

function dashboardIn(all: readonly Dashboard[], fields: FormFields): Dashboard {
  return select(all, fields, 'dindex').item
}

function panelIn(all: readonly Dashboard[], fields: FormFields): Panel {
  return select(dashboardIn(all, fields).panels, fields, 'pindex').item
}

function select<T>(list: readonly T[], fields: FormFields, field: string): { at: number; item: T } {
  const text = fields.required(field)
  const item = /^\d+$/.test(text) ? list[Number(text)] : undefined
  if (item !== undefined) return { at: Number(text), item }
  throw invalidArgument(`${field} must be an index from 0 in a list of ${list.length}.`, { field })
}

function reordered(panels: readonly Panel[], order: unknown): Panel[] {
  const indexes: readonly unknown[] = Array.isArray(order) ? order : [undefined]
  const result = [...new Set(indexes)].flatMap((at) =>
    typeof at === 'number' ? (panels[at] ?? []) : [],
  )
  if (result.length === panels.length && indexes.length === panels.length) return result
  throw invalidArgument(
    `The body must be a JSON list with each of the ${panels.length} indexes once.`,
  )
}
