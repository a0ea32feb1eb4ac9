import { expect, test } from 'vitest'
import { testNodes } from '../../../testing/instances/replication-harness.ts'
import { DiskCache } from '../../loading/disk-cache.ts'
import { storedOf } from '../../warm-start/table-lines.ts'

test.for([
  { sync: 'copy', disk: 'current', isKept: true },
  { sync: 'copy', disk: 'outdated', isKept: false },
  { sync: 'digest sync', disk: 'current', isKept: false },
])(
  'only contents that a peer sends displace the cache: $sync, $disk disk',
  ({ sync, disk, isKept }) => {
    const { start, run, sent } = testNodes()
    const first = start('n1', [])
    const deploy = (version: string) => {
      const facts = { addresses: ['http://10.0.0.1:80'], version }
      for (let n = 0; n < 50; n += 1)
        first.plane.register({ ref: { env: 'default', service: 'web', id: `i${n}` }, facts })
    }
    deploy('1')
    const diskCache = new DiskCache(20_000)
    for (const entry of first.plane.core.table.entries()) diskCache.add(storedOf(entry))
    if (disk === 'outdated') deploy('2')
    run(1_000)
    const second = start('n2', ['n1'])
    Object.assign(second.plane.core.memory, { isLoading: sync === 'copy', diskCache })
    run(5_000)

    expect(second.ids()).toHaveLength(50)
    expect(diskCache.instances !== undefined).toBe(isKept)
    const requests = sent.flatMap(({ message }) => (message.kind === 'copy' ? [message] : []))
    expect(requests.at(-1)?.wantsSummaries ?? false).toBe(isKept)
  },
)
