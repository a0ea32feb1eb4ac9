/**
 * The operations on locks, elections and worker groups.
 *
 * @module
 */

import type { Catalog, Queues } from '../../catalog/index.ts'
import { all, area, below, itself, type Rules, type Touched } from '../rules.ts'

const coordination = area('coordination')

const named = ({ name }: { readonly name: string }): Touched => name
const group = (place: { readonly group: string }): Touched => place.group

const queues = {
  enter: coordination.writes(named),
  leave: coordination.writes(named),
  first: coordination.reads(itself),
  queue: coordination.reads(itself),
  subscribe: coordination.reads(itself),
  position: coordination.reads(named),
  isWaiting: coordination.reads(named),
  list: coordination.reads(({ namePrefix }) => below(namePrefix)),
} satisfies Rules<Queues>

export const queuesAndGroups = {
  leaders: { ...queues, proclaim: coordination.writes(named) },
  locks: { ...queues, enterIfFree: coordination.writes(named), held: coordination.reads(itself) },
  groups: {
    put: coordination.writes(itself),
    delete: coordination.writes(itself),
    saveCheckpoint: coordination.writes(group),
    get: coordination.reads(itself),
    drainsOf: coordination.reads(itself),
    subscribe: coordination.reads(itself),
    from: coordination.reads(all),
    members: {
      join: coordination.writes(group),
      edit: coordination.writes(group),
      leave: coordination.writes(group),
      assignmentAfter: coordination.reads(group),
    },
    reports: { acknowledge: coordination.writes(group), report: coordination.writes(group) },
  },
} satisfies Rules<Catalog>
