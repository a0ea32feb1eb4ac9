/**
 * The rows of invalid input that the native routes must reject.
 *
 * @module
 */

import { API_BASE } from '@rollcall/protocol'
import { ROWS } from '../../../../packages/server/src/testing/bad-input/bad-input-rows.ts'
import { lineOf, SOUND } from '../../../../packages/server/src/testing/routes/sound-calls.ts'
import type { Scenario } from '../recording.ts'
import { Fixture } from './fixture.ts'

/** The instances that the rows refer to. */
const INSTANCES = { a: { session: 1_690_000_000_000 }, 'twin?zone=z1': {}, 'twin?zone=z2': {} }

export const BAD_INPUT: Scenario = {
  name: 'bad input',
  async run(recording) {
    const node = await recording.startNode({ args: ['--zone=z1'] })
    await new Fixture(node).fillCatalog()
    for (const [id, fields] of Object.entries(INSTANCES)) {
      const line = `PUT ${API_BASE}/services/web/instances/${id}`
      await node.recordValid(line, { line, body: { addresses: ['http://10.0.0.1:80'], ...fields } })
    }
    for (const [name, rows] of Object.entries(ROWS)) {
      const sound = { ...SOUND[name] }
      if (name.includes('/instances/{id}')) sound.path = { service: 'web', id: 'a' }
      if (name.endsWith('/batch')) sound.path = { type: 'machine' }
      // In order, because a row that depends on the fake clock of its test succeeds on a real node.
      for (const { what, line = lineOf(name, sound), body = sound.body, headers } of rows) {
        await node.record(`${name} [${what}]`, { line, body, headers })
      }
    }
  },
}
