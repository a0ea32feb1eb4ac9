/**
 * `/dashboard`: the graphs of lodastack's page. `dindex`, `pindex` and `tindex` select a dashboard, a
 * panel and a target. Clients edit the dashboards of a namespace as a list, and each is one record.
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol'
import { tryOr } from '@rollcall/runtime'
import type { FastifyInstance } from 'fastify'
import { OWN_TYPES, type Operations, type Resource } from '../../operations/index.ts'
import { FormFields } from '../shared/requests/form-fields.ts'
import { Body } from '../shared/requests/json-body.ts'
import { sendData } from './answers.ts'
import { pathOf } from './ns.ts'
import { OwnRecords, repeatOnConflict } from './own-records.ts'

type Edit = (all: Dashboard[], fields: FormFields, body: unknown) => unknown
/** The edits, keyed by HTTP method and path. */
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

interface PanelTarget {
  readonly ns: string
  readonly measurement: string
  readonly function: string
  readonly where: string
}

interface Panel {
  title: string
  type: string
  readonly targets: PanelTarget[]
}

interface Dashboard {
  /** The id of the resource that stores it. Undefined for a new dashboard. */
  readonly id?: string
  title: string
  panels: Panel[]
}

const type = OWN_TYPES.dashboard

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

/** This function and the readers below throw `invalid_argument`. */
function readDashboard(body: Body): Dashboard {
  return { title: body.text('title'), panels: body.bodies('panels').map(readPanel) }
}

function readPanel(body: Body): Panel {
  const targets = body.bodies('targets').map(readTarget)
  return { title: body.text('title'), type: body.text('type'), targets }
}

function readTarget(body: Body): PanelTarget {
  return {
    ns: body.text('ns'),
    measurement: body.text('measurement'),
    function: body.text('function'),
    where: body.text('where'),
  }
}

function dashboardsOf(operations: Operations, ns: string): Dashboard[] {
  return listOf(new OwnRecords(operations, { type, ns, may: 'read' }))
}

/**
 * Applies `edit` to the list of dashboards and stores the result. Calls `edit` again if another
 * write has changed the list.
 */
function editDashboards(
  operations: Operations,
  ns: string,
  edit: (dashboards: Dashboard[]) => unknown,
): Promise<void> {
  const { catalog } = operations
  return repeatOnConflict(async () => {
    const records = new OwnRecords(operations, { type, ns, may: 'write' })
    const ifRevision = catalog.readNow()?.revision
    const dashboards = listOf(records)
    edit(dashboards)
    const rows = dashboards.map(({ id, title, panels }, at) => ({
      id,
      properties: { position: String(at), title, panels: JSON.stringify(panels) },
    }))
    await catalog.resources.replace(records.place, rows, { ifRevision })
  })
}

function listOf(records: OwnRecords): Dashboard[] {
  const positionOf = ({ properties }: Resource) => Number(properties['position']) || 0
  return records
    .all()
    .toSorted((one, other) => positionOf(one) - positionOf(other))
    .map(({ id, properties: { title = '', panels = '' } }) => ({
      id,
      title,
      panels: panelsIn(panels),
    }))
}

/**
 * Parses the stored panels, or returns none if they are invalid. Another protocol may have written
 * any text.
 */
function panelsIn(json: string): Panel[] {
  return tryOr([], () =>
    new Body({ panels: JSON.parse(json) as unknown }).bodies('panels').map(readPanel),
  )
}
