import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { SentinelStandIn } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { commandPath } from '../command-path.ts'
import { firstExample, runnableCommands } from '../testing/command-tree.ts'
import { openRegistry } from '../testing/registry.ts'

/** These run until they are interrupted, or need workers, a cluster, a disk, a browser or another registry. */
const NOT_RUN =
  /^(start|init|cert .*|server|config print|agent|mirror|sentinel fetch|register|lock|leader|work|lease run|.*watch|group (drain|scale)|members .*|access .*|login|audit|doctor|restore|completion|help)$/

const BEFORE = [
  'kv retention set config/',
  'kv put config/web/limit 1',
  'kv put config/host db-7',
  'kv syntax set nacos/prod/',
  'ns create shop --kind inner',
  'ns create shop/db',
  'ns create shop/mail',
  'resource add queue name=a --id q-1 --ns shop/db',
  'resource add queue name=b --id q-2 --ns shop/db',
]

test('the first example of each command works, and prints only JSON with --json', async () => {
  await using registry = await openRegistry({ fronts: 'all' })
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-examples-'))
  onTestFinished(() => {
    rmSync(folder, { recursive: true })
  })
  writeFileSync(join(folder, 'txn.json'), '{"then":[{"delete":{"key":"a"}}]}')
  writeFileSync(join(folder, 'queues.json'), '[{"properties":{"name":"c"}}]')
  writeFileSync(join(folder, 'flow.json'), '[{"resource":"checkout","count":5}]')
  await using machine = await SentinelStandIn.open()
  await fetch(registry.url + machine.heartbeat('shop'))
  await registry.run('sentinel rules set shop flow'.split(' '), { input: '[]' })
  for (const line of BEFORE) await registry.run(line.split(' '))
  await registry.t.app.inject({
    method: 'PUT',
    url: '/registry/v1/services/orders/instances/o-1',
    body: { addresses: ['http://127.0.0.1:1'] },
  })
  const { text: lease } = await registry.run(['lease', 'grant', '--ttl', '10m'])
  const session = String((await registry.t.ask('PUT /v1/session/create')).body['ID'])
  const history = await registry.run(['resource', 'history'])
  const real = (word: string) => {
    if (/\.(json|ndjson)$/.test(word)) return join(folder, word)
    if (/^[\da-f-]{36}$/.test(word)) return session
    if (/^[\da-f]{12}$/.test(word)) return history.text.slice(0, word.length)
    return /^\d{16}$/.test(word) ? lease : word
  }

  for (const command of runnableCommands()) {
    const path = commandPath(command)
    if (NOT_RUN.test(path)) continue
    const { code, err, out, bytes } = await registry.run([
      '--json',
      ...firstExample(command).map(real),
    ])

    expect
      .soft({ path, code, err, bytes: bytes.length })
      .toEqual({ path, code: 0, err: [], bytes: 0 })
    expect.soft(out, path).toEqual([expect.stringMatching(/^\{.*\}$/)])
  }
})
