import { expect, test } from 'vitest'
import { setUpApp } from '../../../testing/index.ts'
import { setUpNacosGrpc } from '../../../testing/nacos-harness.ts'
import type { ConnectionEnd, GrpcPart } from './calls.ts'
import { encodePush } from './messages.ts'

test('answers a call, pushes, and tells that a stop is no death of the client', async () => {
  const ends: ConnectionEnd[] = []
  const part: GrpcPart = {
    calls: {
      EchoRequest: {
        answer: 'EchoResponse',
        handle({ body, connection }) {
          connection.onClose((end) => ends.push(end))
          connection.push('echo', encodePush('NewsRequest', body))
          return body
        },
      },
    },
  }
  await using harness = await setUpApp()
  await using grpc = await setUpNacosGrpc(harness, { createParts: () => [part] })
  const client = await grpc.connect()

  expect(await client.ask('EchoRequest', { text: 'é' })).toMatchObject({ text: 'é', errorCode: 0 })
  expect((await client.nextPush('NewsRequest')).body).toMatchObject({ text: 'é' })
  await grpc.stop()
  expect(ends).toEqual(['reset'])
})
