/**
 * The example of every route on a node with an access file: without a token, with the token of a
 * reader, and with the token of a team that may write only its own names.
 *
 * @module
 */

import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { AREAS } from '@rollcall/protocol'
import { accessText, as } from '../../../../packages/server/src/testing/security/access.ts'
import {
  DECLARED_CALLS,
  OTHER_CALLS,
} from '../../../../packages/server/src/testing/routes/every-route.ts'
import type { Scenario } from '../recording.ts'
import { GRPC_CALLS } from './more-examples.ts'
import { labelOf, requestOf } from './routes.ts'

const ACCESS_FILE = accessText({
  reader: AREAS.map((area) => ({ area, prefix: '', may: 'read' })),
  team: [
    { area: 'services', prefix: 'web', may: 'write' },
    { area: 'keys', prefix: 'config/', may: 'write' },
    { area: 'namespaces', prefix: 'shop', may: 'write' },
  ],
})

export const ACCESS: Scenario = {
  name: 'access',
  async run(recording) {
    const file = join(await recording.createFolder(), 'access.json')
    await writeFile(file, ACCESS_FILE)
    const node = await recording.startNode({ args: ['--access', file] })
    for (const call of [...DECLARED_CALLS, ...OTHER_CALLS, ...GRPC_CALLS]) {
      const request = requestOf(call)
      await node.record(`${labelOf(call)} [without a token]`, request)
      for (const principal of ['team', 'reader']) {
        const isGrpc = call.name.startsWith('GRPC ')
        const token = isGrpc ? { accessToken: principal } : as(principal).headers
        const headers = { ...request.headers, ...token }
        await node.record(`${labelOf(call)} [as ${principal}]`, { ...request, headers })
      }
    }
  },
}
