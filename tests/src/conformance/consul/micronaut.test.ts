/**
 * Micronaut 4 with the set-up of `docs/reference/consul.md`.
 *
 * @module
 */

import { join } from 'node:path'
import { Child, freePort, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { buildJava } from '../../../../bench/src/tools/maven.ts'
import { startServer } from '../../support/spawn-server.ts'
import { askerOf } from './pair.ts'

const classPath = await buildJava(join(import.meta.dirname, 'micronaut'))

async function startShop(registry: string, format: string): Promise<Child> {
  const settings = [
    'micronaut.application.name=shop',
    'micronaut.server.host=127.0.0.1',
    `micronaut.server.port=${await freePort()}`,
    'micronaut.bootstrap.context=true',
    'micronaut.config-client.enabled=true',
    `consul.client.default-zone=${registry}`,
    'consul.client.config.path=int32/config/',
    `consul.client.config.format=${format}`,
    'consul.client.watch.enabled=true',
  ].map((setting) => `-D${setting}`)
  return new Child({
    program: 'java',
    args: ['-XX:TieredStopAtLevel=1', ...settings, '-cp', classPath, 'Shop'],
  })
}

test.each([
  { format: 'native', key: 'config/shop/greeting', start: '' },
  { format: 'yaml', key: 'config/shop', start: 'greeting: ' },
])(
  'Micronaut registers, and follows its configuration in the $format format',
  async ({ format, key, start }) => {
    await using node = await startServer({ args: ['--consul-int32-folder', 'int32'] })
    const ask = askerOf(node.url)
    await ask(`PUT /v1/kv/${key}`, `${start}first`)
    await using shop = await startShop(node.http, format)
    const isWatching = async (): Promise<true | undefined> => {
      if (shop.hasEnded) throw new Error(`Micronaut has exited:\n${shop.output}`)
      return /long_polls [1-9]/.test(String((await ask('GET /metrics')).body)) || undefined
    }
    for (const greeting of ['first', 'second', 'third']) {
      await ask(`PUT /v1/kv/${key}`, start + greeting)
      await until('Micronaut waits for a change', isWatching, { withinMs: 90_000 })
      const wanted = `greeting ${greeting}, instances 1`
      await shop.line(wanted, (line) => line === wanted || undefined)
    }
    expect(shop.output).not.toContain('ERROR')
  },
  180_000,
)
