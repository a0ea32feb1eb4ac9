import { API_BASE } from '@rollcall/protocol'
import { until } from '@rollcall/runtime/testing'
import type { Connections } from './connections.ts'

/** Advances the clock of a node (see `slow-clock.mjs`) until it no longer marks lists as incomplete. */
export async function skipStartPhase(pid: number, connections: Connections): Promise<void> {
  const service = `${API_BASE}/services/clock`
  const advance = async (): Promise<true | undefined> => {
    process.kill(pid, 'SIGUSR2')
    // A write makes the node read its clock, so that it sees each step.
    const body = { addresses: ['tcp://10.0.0.1:1'] }
    await connections.send({ line: `PUT ${service}/instances/a`, body })
    const { headers } = await connections.send({ line: `GET ${service}` })
    return headers['x-rollcall-incomplete'] === undefined || undefined
  }
  await until('the lists are complete', advance, { everyMs: 1 })
}
