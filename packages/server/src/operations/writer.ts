/**
 * A caller as the registrar of local ids needs it. The registrar makes several calls for one request,
 * and each is guarded and audited by its own row.
 *
 * @module
 */

import type { Writer } from '../bridges/index.ts'
import { unlessRefused, type Need } from '../security/index.ts'
import { toWrite } from './needs.ts'
import type { Planes } from './planes.ts'
import type { CallerAndDemand, Offered } from './rows.ts'
import type { TABLE } from './table.ts'

export function writerOf(
  operations: Offered<Planes, typeof TABLE> & CallerAndDemand,
  { sessions }: Planes['catalog'],
): Writer {
  const { caller, instances, persistent } = operations
  const { principal, rights } = caller
  const { env } = instances.place
  const ofAll: Need = { area: 'services', may: 'write', name: '', env, below: 'all' }
  const may: Writer['may'] = (level, key) =>
    rights.isAll || rights.allows({ ...(key ? toWrite(key) : ofAll), may: level })
  return {
    principal,
    instances,
    persistent,
    may,
    async endSessions(tie) {
      const { sessions: own } = operations.catalog
      const tied = [...(sessions.byTie().get(tie) ?? [])]
      await Promise.all(tied.map(async (id) => unlessRefused(() => own.destroy(id))))
    },
    demand(step, key) {
      if (may('write', key)) return
      // A key without a zone is what the caller has sent itself.
      const isHidden = key.zone !== undefined && !may('read', key)
      const need = isHidden ? ofAll : toWrite(key)
      operations.demand(step, [need], { name: key.service, env, id: key.id })
    },
    demandSome(step, id) {
      const level = step === 'instances.list' ? 'read' : 'write'
      operations.demand(step, [{ ...ofAll, may: level, below: 'some' }], { env, id })
    },
  }
}
