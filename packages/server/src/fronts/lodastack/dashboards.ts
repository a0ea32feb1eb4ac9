/**
 * The dashboards of a namespace: a list that clients edit by index. Each dashboard is one record.
 *
 * @module
 */

import { tryOr } from '@rollcall/runtime'
import { OWN_TYPES, type Operations, type Resource } from '../../operations/index.ts'
import { Body } from './bodies.ts'
import { OwnRecords, repeatOnConflict } from './own-records.ts'

export interface PanelTarget {
  readonly ns: string
  readonly measurement: string
  readonly function: string
  readonly where: string
}

export interface Panel {
  title: string
  type: string
  readonly targets: PanelTarget[]
}

export interface Dashboard {
  /** The id of the resource that stores it. Undefined for a new dashboard. */
  readonly id?: string
  title: string
  panels: Panel[]
}

const type = OWN_TYPES.dashboard

/** The readers throw `invalid_argument`. */
export function readDashboard(body: Body): Dashboard {
  return { title: body.text('title'), panels: body.bodies('panels').map(readPanel) }
}

export function readPanel(body: Body): Panel {
  const targets = body.bodies('targets').map(readTarget)
  return { title: body.text('title'), type: body.text('type'), targets }
}

export function readTarget(body: Body): PanelTarget {
  return {
    ns: body.text('ns'),
    measurement: body.text('measurement'),
    function: body.text('function'),
    where: body.text('where'),
  }
}

export function dashboardsOf(operations: Operations, ns: string): Dashboard[] {
  return listOf(new OwnRecords(operations, { type, ns, may: 'read' }))
}

/** Stores the list as `edit` leaves it. Calls it again if another write has changed the list. */
export function editDashboards(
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

/** Another protocol may have written any text. */
function panelsIn(json: string): Panel[] {
  return tryOr([], () =>
    new Body({ panels: JSON.parse(json) as unknown }).bodies('panels').map(readPanel),
  )
}
