/**
 * The life of an instance in each protocol: its client registers, an operator changes it, and the
 * client registers again without a cancel, as it does after a crash.
 *
 * @module
 */

import { API_BASE } from '@rollcall/protocol'
import { valueAt } from '../judge/answer.ts'
import type { Request } from '../nodes/connections.ts'
import type { Scenario, Subject } from '../recording.ts'
import { readsOf, recordReads } from './reads.ts'
import { REGISTRANTS, type Operator, type Registrant } from './registrants.ts'

const FIRST = { version: '1', weight: 2, session: 1_690_000_000_000 }
const RESTARTED = { ...FIRST, session: FIRST.session + 1 }
const UPGRADED = { version: '2', weight: 3, session: FIRST.session + 2 }
const REDEPLOYED = { ...UPGRADED, session: FIRST.session + 3 }

export const LIFECYCLE: Scenario = {
  name: 'lifecycle',
  async run(recording) {
    const node = await recording.startNode()
    for (const [name, registrant] of Object.entries(REGISTRANTS)) {
      await runLife(node, `${name}-patched`, { ...registrant, operator: undefined })
      if (registrant.operator) await runLife(node, `${name}-updated`, registrant)
    }
  },
}

/** Without an operator of its own protocol, the instance is changed through the native API. */
async function runLife(node: Subject, service: string, registrant: Registrant): Promise<void> {
  const step = async (what: string, request: Request): Promise<void> => {
    await node.recordValid(`${service}, ${what}`, request)
    await recordReads(node, `${service}, ${what}`, readsOf(service))
  }
  await step('registered', registrant.register(service, FIRST))
  const operator = registrant.operator ?? (await nativeOperator(node, service))
  await step('changed by an operator', operator.setVersion(service, '1-canary'))
  await step('restarted with the same values', registrant.register(service, RESTARTED))
  await step('changed again', operator.setVersion(service, '1-canary'))
  await step('restarted with other values', registrant.register(service, UPGRADED))
  await step('drained', operator.drain(service))
  await step('registered while drained', registrant.register(service, UPGRADED))
  await step('cancelled', registrant.cancel(service))
  await step('registered after the cancel', registrant.register(service, REDEPLOYED))
  await node.send(registrant.cancel(service))
}

async function nativeOperator(node: Subject, service: string): Promise<Operator> {
  const { body } = await node.send({ line: `GET ${API_BASE}/services/${service}` })
  const id = encodeURIComponent(valueAt(body, 'instances.0.id') as string)
  const line = `PATCH ${API_BASE}/services/${service}/instances/${id}`
  return {
    setVersion: (_, version) => ({ line, body: { weight: 7, metadata: { version } } }),
    drain: () => ({ line, body: { statusOverride: 'out_of_service' } }),
  }
}
