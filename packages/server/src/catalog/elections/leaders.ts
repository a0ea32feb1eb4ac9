/**
 * The elections of users. The first candidate in the queue leads, and publishes a value.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol/errors'
import type { CatalogCore } from '../catalog-core.ts'
import type { CandidateWritten, Elections, ProclaimRequest } from './elections.ts'
import { Queues } from './queues.ts'

export class Leaders extends Queues {
  constructor(core: CatalogCore, elections: Elections) {
    super(core, elections, {
      noun: 'election',
      notHolder: ({ name, candidate, token }) => {
        const message = `"${candidate}" does not lead "${name}" with token ${token}; stop what only the leader may do, and campaign again.`
        return new RegistryError('not_holder', message, { details: { name, candidate, token } })
      },
    })
  }

  /** Changes the value of the leader. Rejects with `not_holder` if the candidate does not lead. */
  async proclaim(request: ProclaimRequest): Promise<CandidateWritten> {
    return this.mustBeDone(request, await this.elections.proclaim(this.stored(request)))
  }
}
