import { test } from 'vitest'
import { moveThereAndBack, registryAt } from './support/mirror.ts'
import { startServer } from './support/spawn-server.ts'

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
