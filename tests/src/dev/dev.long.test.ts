import { cpSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import type { ServerResponse } from 'node:http'
import { join } from 'node:path'
import { API_BASE } from '@rollcall/protocol'
import {
  Child,
  freePort,
  FROM_SOURCE,
  ROOT,
  StandIn,
  temporaryFolder,
  until,
} from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { call } from '../support/http.ts'
import { serveDashboard } from './dashboard-server.ts'

async function startDev(cwd: string, ...serverOptions: string[]) {
  const options = ['--port', String(await freePort()), '--', ...serverOptions]
  return new Child({ cwd, args: [...FROM_SOURCE, 'tests/src/dev/main.ts', ...options] })
}

const urlOf = (dev: Child) =>
  dev.line('its address', (line) => /^dashboard: (\S+)\/ui\/$/.exec(line)?.[1])

/** Makes a checkout in which a test may edit `packages/cli`. */
function linkCheckout(folder: string) {
  for (const path of ['.cache', 'packages']) mkdirSync(join(folder, path))
  const copied = ['packages/cli', 'scripts', 'tests/src/dev', 'tests/src/demo']
  for (const path of copied) cpSync(join(ROOT, path), join(folder, path), { recursive: true })
  const packages = readdirSync(join(ROOT, 'packages')).map((name) => `packages/${name}`)
  for (const path of ['package.json', 'tsconfig.base.json', 'node_modules', 'dist', ...packages]) {
    if (!copied.includes(path)) symlinkSync(join(ROOT, path), join(folder, path))
  }
}

test('serves sample data and the source of the dashboard, but not to other sites', async () => {
  await using dev = await startDev(ROOT, '--nacos-grpc', `127.0.0.1:${await freePort()}`)
  const url = await urlOf(dev)
  const statusOf = async (path: string, origin = url) =>
    (await call(url + path, { headers: { origin } })).status

  expect(await statusOf('/ui/src/main.tsx')).toBe(200)
  expect(await statusOf('/ui/manual/README.html')).toBe(200)
  expect(await statusOf(`/ui/@fs${ROOT}/README.md`)).toBe(403)
  expect(await statusOf(`${API_BASE}/services/orders`)).toBe(200)
  expect(await statusOf(`${API_BASE}/services/orders`, 'http://localhost:1')).toBe(403)
  expect(await dev.stop('SIGINT')).toMatchObject({ code: 0 })
})

test('an edit restarts the node with its data, also after an edit with a mistake', async () => {
  await using folder = await temporaryFolder()
  linkCheckout(folder.path)
  await using dev = await startDev(folder.path)
  const url = await urlOf(dev)
  const main = join(folder.path, 'packages/cli/src/main.ts')
  const source = readFileSync(main, 'utf8')

  writeFileSync(main, `const mistake = = 1\n${source}`)
  await until('the mistake is shown', () => dev.output.includes('mistake = = 1') || undefined)
  writeFileSync(main, `process.stdout.write('edited\\n')\n${source}`)

  await dev.line('the output of the edit', (line) => line === 'edited' || undefined)
  await until('the node answers again', async () => {
    const { status } = await call(`${url}${API_BASE}/services/orders`)
    return status === 200 || undefined
  })
  expect(await dev.stop('SIGINT')).toMatchObject({ code: 0 })
})

test("a page's stream ends when the connection to its node breaks", async () => {
  const streams: ServerResponse[] = []
  await using node = await StandIn.open((_, response) => {
    streams.push(response)
    response.write('retry: 1000\n\n')
  })
  const vite = await serveDashboard(node.url, await freePort())
  onTestFinished(() => void vite.close())
  const answer = await fetch(new URL(`${API_BASE}/watch?kv=`, vite.resolvedUrls?.local[0]))
  const reader = answer.body?.pipeThrough(new TextDecoderStream()).getReader()
  expect(await reader?.read()).toEqual({ done: false, value: 'retry: 1000\n\n' })

  streams[0]?.destroy()

  // Depending on its version, Node.js reports the broken connection as an end or as an error.
  expect(await reader?.read().catch(() => ({ done: true }))).toMatchObject({ done: true })
})

test.for([
  ['--port', '70000'],
  ['--log-level', 'debug'],
  ['--', '--http', '127.0.0.1:0'],
])('refuses %j with its usage', async (words) => {
  await using dev = new Child({ args: [...FROM_SOURCE, 'tests/src/dev/main.ts', ...words] })
  expect([(await dev.ended).code, dev.stderr[0]]).toEqual([2, expect.stringMatching(/^Usage/)])
})
