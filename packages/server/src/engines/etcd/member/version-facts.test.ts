import { once } from 'node:events'
import { createServer, type RequestListener } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { askRunning } from './version-facts.ts'

async function serve(listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, '127.0.0.1')
  onTestFinished(() => {
    server.close().closeAllConnections()
  })
  await once(server, 'listening')
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`
}

test('uses the answers of members, and skips other servers and broken answers', async () => {
  const members = [{ id: 1, peerURLs: ['unix://n1:0', 'http://n1:8101'], isLearner: true }]
  const versions = { etcdserver: '3.7.5', etcdcluster: '3.6.0' }
  const urls = await Promise.all([
    serve(({ url }, answer) => answer.end(JSON.stringify(url === '/version' ? versions : members))),
    serve((_, answer) => answer.end('<html>')),
    serve((_, answer) => answer.end('null')),
    serve((_, answer) => answer.write('{', () => answer.destroy())),
  ])
  expect(await askRunning([...urls, 'http://', 'unix://n1:0'], undefined)).toEqual([
    {
      version: '3.7.5',
      clusterVersion: '3.6.0',
      members: [{ id: 1, url: 'http://n1:8101', isLearner: true, hasStarted: false }],
    },
  ])
})
