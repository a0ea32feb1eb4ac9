import { expect, test } from 'vitest'
import { accessText, as, recordingLog, setUpApp } from '../../../testing/index.ts'
import { setUpNacosGrpc } from '../../../testing/protocols/nacos-harness.ts'

const ACCESS = accessText({ shop: [{ area: 'keys', prefix: 'nacos/public/G/own', may: 'read' }] })
const FORM = { 'content-type': 'application/x-www-form-urlencoded' }

test.for(['HTTP', 'gRPC'])('logs the listeners that it ignores over %s, once', async (protocol) => {
  const { log, lines } = recordingLog()
  await using t = await setUpApp({ fronts: ['nacos'], access: ACCESS, log })
  await using grpc = await setUpNacosGrpc(t)
  await using client = await grpc.connect({ token: 'shop' })
  const listen = async (...dataIds: string[]): Promise<unknown> => {
    const configListenContexts = dataIds.map((dataId) => ({ dataId, group: 'G', md5: '' }))
    if (protocol === 'gRPC')
      return client.call('ConfigBatchListenRequest', { listen: true, configListenContexts })
    return t.ask('POST /nacos/v1/cs/configs/listener', {
      body: `Listening-Configs=${dataIds.map((dataId) => `${dataId}%02G%02%01`).join('')}`,
      headers: { ...FORM, ...as('shop').headers },
    })
  }
  const warnings = () => lines.filter((line) => line.includes('gets no updates'))
  await listen('own', 'own-too')
  await listen('own', '')
  await listen('refused')
  expect(warnings()).toEqual([])
  for (const _ of [1, 2]) await listen('other', 'own', 'third')
  expect(warnings()).toEqual([
    expect.stringContaining(
      '{"principal":"shop","from":"127.0.0.1","key":"nacos/public/G/other","count":2}',
    ),
  ])
})
