import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { seededRandom, start, systemClock } from '@rollcall/runtime'
import { freeNacosPorts } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { loadConfig, type Flags } from '../config/index.ts'
import { NacosClient } from '../testing/nacos-client.ts'
import { recordingLog } from '../testing/recording-log.ts'
import { soon } from '../testing/soon.ts'
import { grpcPortRisks } from './checks/access.ts'
import { RegistryNode } from './node.ts'

function nodeWith(flags: Flags) {
  const given = {
    flags: { engine: 'memory', ...flags },
    env: {},
    readFile: () => '',
    hostname: 'n1',
  }
  const { config } = loadConfig(given)
  const { log, lines } = recordingLog()
  const node = new RegistryNode({ config, clock: systemClock, random: seededRandom(1), log })
  return { node, config, lines }
}

test('a node serves gRPC, and sends its clients away when it stops', async () => {
  const data = mkdtempSync(join(tmpdir(), 'rollcall-nacos-'))
  onTestFinished(() => rmSync(data, { recursive: true, force: true }))
  const { http, grpc: port } = await freeNacosPorts()
  const { node, config, lines } = nodeWith({
    data,
    http: `127.0.0.1:${http}`,
    nacosGrpc: `127.0.0.1:${port}`,
  })
  expect(grpcPortRisks(config)).toEqual([])
  let client: NacosClient
  {
    await using _running = start(node)
    await soon('the node is ready', () => lines.some((line) => line.startsWith('info: ready')))
    client = await NacosClient.connect({ port })
    await client.ask('HealthCheckRequest')
  }
  await client.nextPush('ConnectResetRequest')
  await expect(NacosClient.connect({ port })).rejects.toThrow('closed')
})

test('a reachable address needs a token, and an unexpected port is a risk', () => {
  const flags = { http: '127.0.0.1:7070', nacosGrpc: '[::]:9848' }
  expect(() => nodeWith(flags)).toThrow('Refusing to listen on ::')
  const { config } = nodeWith({ ...flags, token: 'secret' })
  expect(grpcPortRisks(config)).toEqual([expect.stringContaining('at 8070')])
})
