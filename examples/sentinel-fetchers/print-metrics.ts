/**
 * Prints the metrics of all machines of Sentinel. All copies of this program share the machines.
 *
 * @module
 */

import { BlockList } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { connect } from 'rollcall'

// Any client can report a machine, so only loopback and private IPv4 addresses are called.
const allowed = new BlockList()
allowed.addSubnet('127.0.0.0', 8)
allowed.addSubnet('10.0.0.0', 8)
allowed.addSubnet('172.16.0.0', 12)
allowed.addSubnet('192.168.0.0', 16)

/** A machine writes the metrics of a second up to two seconds later. */
const writtenUntilMs = (): number => Math.floor(Date.now() / 1_000) * 1_000 - 2_000

await connect().work('print-metrics', {
  settings: { source: { sentinel: '*' } },
  // Runs once for each machine of this copy. If it throws, it is started again.
  run: async ({ id, payload = '' }, { signal, checkpoint, save }) => {
    const url = new URL('/metric', payload)
    if (!allowed.check(url.hostname)) throw new Error(`${url.hostname} is no private address.`)
    let fromMs = checkpoint ? Number(new TextDecoder().decode(checkpoint)) : writtenUntilMs()
    for (; !signal.aborted; await sleep(1_000)) {
      const toMs = Math.min(fromMs + 10_000, writtenUntilMs())
      if (toMs <= fromMs) continue
      url.search = `startTime=${fromMs}&endTime=${toMs - 1}`
      // A redirect could lead to another network.
      const response = await fetch(url, { redirect: 'error', signal: AbortSignal.timeout(3_000) })
      if (!response.ok) throw new Error(`${id} answered with status ${response.status}.`)
      const lines = (await response.text()).match(/^\d+\|.*/gm) ?? []
      for (const line of lines) console.log(JSON.stringify({ machine: id, line }))
      fromMs = toMs
      // The next owner of the machine continues here.
      await save(String(fromMs))
    }
  },
})
