import { API_BASE } from '@rollcall/protocol'
import { Child, freePort, FROM_SOURCE, ROOT } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { call } from '../support/http.ts'

test('serves sample data and the source of the dashboard, but not to other sites', async () => {
  const grpc = ['--nacos-grpc', `127.0.0.1:${await freePort()}`]
  const options = ['--port', String(await freePort()), '--', ...grpc]
  await using dev = new Child({ args: [...FROM_SOURCE, 'tests/src/dev/main.ts', ...options] })
  const url = await dev.line('its address', (line) => /^dashboard: (\S+)\/ui\/$/.exec(line)?.[1])
  const statusOf = async (path: string, origin = url) =>
    (await call(url + path, { headers: { origin } })).status

  expect(await statusOf('/ui/src/main.tsx')).toBe(200)
  expect(await statusOf('/ui/manual/README.html')).toBe(200)
  expect(await statusOf(`/ui/@fs${ROOT}/README.md`)).toBe(403)
  expect(await statusOf(`${API_BASE}/services/orders`)).toBe(200)
  expect(await statusOf(`${API_BASE}/services/orders`, 'http://localhost:1')).toBe(403)
  expect(await dev.stop('SIGINT')).toMatchObject({ code: 0 })
})
