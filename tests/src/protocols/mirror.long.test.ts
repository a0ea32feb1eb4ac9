import type { Instance } from '@rollcall/protocol'
import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { callJson, serviceUrl } from '../support/http.ts'
import { runCli, startCli } from '../support/run-cli.ts'
import { moveThereAndBack, registryAt } from '../support/mirror.ts'
import { startServer } from '../support/spawn-server.ts'

test('an instance moves between two registries and back, in both protocols', async () => {
  await using own = await startServer()
  await using other = await startServer()

  for (const system of ['eureka', 'consul'] as const) {
    await moveThereAndBack({
      system,
      own: registryAt(system, own.url),
      other: registryAt(system, other.url),
    })
  }
})

test.each(['eureka', 'consul', 'nacos'] as const)(
  "the drain of a copy from %s outlasts the mirror's next write",
  async (system) => {
    await using own = await startServer()
    await using other = await startServer()
    const register = (release: string) =>
      callJson(`${serviceUrl(other.url, 'orders')}/instances/a`, {
        method: 'PUT',
        body: { addresses: ['http://127.0.0.1:80'], metadata: { release } },
      })
    const copyOf = (release: string) =>
      until(`the copy has the release ${release}`, async () => {
        const { instances } = await callJson<{ instances: Instance[] }>(
          serviceUrl(own.url, 'orders'),
        )
        return instances.find(({ metadata }) => metadata['release'] === release)
      })
    await register('1')
    await using _mirror = startCli([
      'mirror',
      system,
      other.url,
      '--server',
      own.url,
      '--interval',
      '200ms',
    ])
    const { stderr } = await runCli([
      'drain',
      'orders',
      (await copyOf('1')).id,
      '--server',
      own.url,
    ])
    expect(stderr).toContain('drain the original there too')

    for (const release of ['2', '3']) {
      await register(release)
      expect(await copyOf(release)).toMatchObject({ status: 'out_of_service' })
    }
  },
)
