import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { seededRandom, start, systemClock, type Clock } from '@rollcall/runtime'
import { freeNacosPorts } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { loadConfig, type Flags } from '../config/index.ts'
import { recordingLog } from '../testing/observers/recording-log.ts'
import { soon } from '../testing/soon.ts'
import { grpcPortRisks } from './checks/access.ts'
import { RegistryNode } from './node.ts'

function nodeWith(flags: Flags, clock: Clock = systemClock) {
  const given = {
    flags: { engine: 'memory', ...flags },
    env: {},
    readFile: () => '',
    hostname: 'n1',
  }
  const { config } = loadConfig(given)
  const { log, lines } = recordingLog()
  const node = new RegistryNode({ config, clock, random: seededRandom(1), log })
  return { node, config, lines }
}

test('a node keeps the history of configurations, and the time of lists after its clock was ahead', async () => {
  const data = mkdtempSync(join(tmpdir(), 'rollcall-nacos-'))
  onTestFinished(() => rmSync(data, { recursive: true, force: true }))
  const http = `127.0.0.1:${(await freeNacosPorts()).http}`
  const read = async (path: string) =>
    (await (await fetch(`http://${http}${path}`)).json()) as Record<string, unknown>
  const times: number[] = []
  for (const aheadMs of [8 * 3_600_000, 0]) {
    const clock = { ...systemClock, wallMs: () => systemClock.wallMs() + aheadMs }
    const { node, lines } = nodeWith({ data, http }, clock)
    await using _running = start(node)
    await soon('the node is ready', () => lines.some((line) => line.startsWith('info: ready')))
    times.push(Number((await read('/nacos/v1/ns/instance/list?serviceName=web'))['lastRefTime']))
    expect(await read('/registry/v1/kv-retention')).toMatchObject({
      defaults: [{ prefix: 'nacos/', versions: 20 }],
    })
  }
  expect(times[1]).toBeGreaterThan(times[0] ?? Infinity)
})

test('a reachable address needs a token, and an unexpected port is a risk', () => {
  const flags = { http: '127.0.0.1:7070', nacosGrpc: '[::]:9848' }
  expect(() => nodeWith(flags)).toThrow('Refusing to listen on ::')
  const { config } = nodeWith({ ...flags, token: 'secret' })
  expect(grpcPortRisks(config)).toEqual([expect.stringContaining('at 8070')])
  expect(grpcPortRisks({ ...config, nacosGrpc: '[::]:8070' })).toEqual([])
})
