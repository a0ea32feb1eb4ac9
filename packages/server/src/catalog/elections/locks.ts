/**
 * Locks. The candidates are owners, and the first one in the queue holds the lock.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol/errors'
import type { CatalogCore } from '../catalog-core.ts'
import type { Candidacy } from './election-table.ts'
import type { CampaignAnswer, CampaignRequest, Elections } from './elections.ts'
import { Queues } from './queues.ts'

export class Locks extends Queues {
  constructor(core: CatalogCore, elections: Elections) {
    super(core, elections, {
      noun: 'lock',
      notHolder: ({ name, candidate: owner, token }) => {
        const message = `"${owner}" does not hold lock "${name}" with token ${token}; stop what the lock protects, and acquire it again.`
        return new RegistryError('not_holder', message, { details: { name, owner, token } })
      },
    })
  }

  /** Acquires a lock that has no queue. Otherwise rejects with `lock_held`, and writes nothing. */
  enterIfFree(request: CampaignRequest): Promise<CampaignAnswer> {
    return this.enter({ ...request, unlessLed: (holder) => lockHeld(request.name, holder) })
  }

  /** Returns the error for a lock that another owner holds. */
  held(name: string): RegistryError {
    return lockHeld(name, this.first(name))
  }
}

function lockHeld(name: string, holder: Candidacy | undefined): RegistryError {
  const by = holder ? `"${holder.candidate}" holds lock "${name}"` : `Lock "${name}" was held`
  const message = `${by}; wait until it is free, or try again later.`
  const details = { owner: holder?.candidate ?? null, token: holder?.token ?? null }
  return new RegistryError('lock_held', message, { details })
}
