import { silentLog, systemClock } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { setUpApp } from '@rollcall/server/testing'
import { expect, test } from 'vitest'
import { RollcallClient } from './client.ts'
import { connect } from './registry/connect.ts'

test('a watch that is older than the registrations resumes with their names', async () => {
  await using t = await setUpApp()
  t.clock.bendWall(systemClock.wallMs() - t.clock.wallMs())
  t.register()
  const { url } = await t.listen()
  await using tool = new RollcallClient({ servers: [url], observer: true })
  const warnings: string[] = []
  const log = { ...silentLog, warn: (_: object, message: string) => void warnings.push(message) }
  await using registry = connect({ server: url, log })
  const watchers = async () =>
    (await tool.consumers('web')).consumers.map(({ services, watching }) =>
      [watching, ...services.map(({ env, service }) => `${service}@${env}`)].join(' '),
    )
  await tool.service('web')
  const web = registry.service('web')
  await web.pick()
  expect(await watchers()).toEqual(['true'])

  const address = 'http://10.0.0.8:80'
  await registry.register('billing', { address })
  await until(
    'the watch has a name',
    async () => (await watchers()).join() === 'true billing@default' || undefined,
  )
  await registry.register('admin/ui', { address, env: 'lab' })

  const both = 'true billing@default admin/ui@lab'
  await until('it has both', async () => (await watchers()).join() === both || undefined)
  expect((await tool.dependencies('billing')).dependencies).toMatchObject([
    { service: 'web', up: 1 },
  ])
  expect(warnings).toEqual([])
})
