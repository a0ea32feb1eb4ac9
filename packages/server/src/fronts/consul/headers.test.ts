import { once } from 'node:events'
import { get, type IncomingMessage } from 'node:http'
import { expect, test } from 'vitest'
import { setUpApp } from '../../testing/index.ts'
import { put } from './testing/key-calls.ts'

async function headersOf(url: string): Promise<string[]> {
  const [answer] = (await once(get(url, { agent: false }), 'response')) as [IncomingMessage]
  await once(answer.resume(), 'end')
  return answer.rawHeaders
}

test('the fast path and the framework spell the JSON type and the index headers as Consul does', async () => {
  await using t = await setUpApp({ fronts: ['consul'] })
  await put(t, 'k')
  const { url } = await t.listen()
  // Only the framework serves `pretty`.
  for (const query of ['', '?pretty']) {
    for (const path of ['kv/k', 'catalog/services', 'session/list']) {
      const headers = await headersOf(`${url}/v1/${path}${query}`)
      expect(headers.filter((text) => /json|consul/i.test(text)).sort()).toEqual([
        'X-Consul-Index',
        'X-Consul-Knownleader',
        'X-Consul-Lastcontact',
        'application/json',
      ])
    }
    for (const path of ['status/leader', 'agent/services']) {
      expect(await headersOf(`${url}/v1/${path}${query}`)).toContain('application/json')
    }
  }
})
