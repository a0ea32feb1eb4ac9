import { systemClock } from '@rollcall/runtime'
import { freePort } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import type { Fault } from './faults.ts'
import { findingsOf } from './findings.ts'
import { portTrialsOf, probePorts } from './ports.ts'
import { ProbeRun } from './probe-run.ts'

const NODE = 'http://node1:7070'

/** Plans the calls to a node whose ports listen at `host`. Nothing is sent. */
function plan(host: string, urls: readonly string[], port: number = 8_600): string[] {
  const cluster = { node: 'n1', zone: 'z' }
  const clientPorts = { dns: { host, port, domain: 'rollcall' }, nacosGrpc: { host, port: 8_070 } }
  const targets = urls.map((url) => ({
    url,
    label: url,
    cluster,
    node: url === NODE ? 'n1' : undefined,
  }))
  const faults: Fault[] = []
  const trials = portTrialsOf({ faults }, targets, [{ ...cluster, url: NODE, clientPorts }])
  return [
    ...trials.map((one) => `${one.host}:${one.port} ${one.onFailure}`),
    ...faults.map(({ kind, reason }) => `${kind} ${reason}`),
  ]
}

test('a silent port is a risk at a node, and a note at a load balancer', () => {
  expect(plan('0.0.0.0', ['https://balancer', NODE])).toEqual([
    'node1:8600 dns',
    'node1:8070 grpc',
    'balancer:8600 port_unforwarded',
    'balancer:1443 port_unforwarded',
  ])
})

test('calls a port at the address on which it listens, which may be in another network', () => {
  expect(plan('10.1.0.5', [NODE])).toEqual([
    '10.1.0.5:8600 port_private',
    '10.1.0.5:8070 port_private',
  ])
})

test('does not call the loopback port of another machine, or port 0', () => {
  expect(plan('127.0.0.1', [NODE, 'http://balancer'], 0)).toEqual([
    'port_unknown DNS listens on 127.0.0.1:0',
    'port_private gRPC listens on 127.0.0.1:8070',
  ])
})

test('a closed port of a node is one risk for each protocol', async () => {
  const [cluster, port] = [{ node: 'n1', zone: 'z' }, await freePort()]
  const [url, listener] = [`http://127.0.0.1:${port}`, { host: '0.0.0.0', port }]
  const clientPorts = { dns: { ...listener, domain: 'rollcall' }, nacosGrpc: listener }
  const { signal } = new AbortController()
  await using run = new ProbeRun({ clock: systemClock, stepMs: 400, signal })

  await probePorts(
    run,
    [{ url, label: url, node: 'n1', cluster }],
    [{ ...cluster, url, clientPorts }],
  )

  expect(findingsOf(run.faults, []).risks.toSorted()).toEqual([
    expect.stringMatching(`DNS query .* n1 at 127.0.0.1:${port} .*over TCP: .*over UDP: `),
    expect.stringMatching(`Nacos client failed at n1 at 127.0.0.1:${port} `),
  ])
})
