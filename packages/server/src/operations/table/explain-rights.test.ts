import { expect, test } from 'vitest'
import { setUpNode } from '../testing/set-up.ts'

const WEB = { env: 'default', service: 'web' }
const READ = 'read services web in default'

test('only a reader of the area operator learns from explain that the node is full', async () => {
  await using t = await setUpNode({ limits: { instancesMax: 1 } })
  t.register({ service: 'db' })
  expect(t.as(READ).instances.explain(WEB).sentence).not.toContain('instancesMax')
  expect(t.as(READ, 'read operator').instances.explain(WEB).sentence).toContain('instancesMax')
})
