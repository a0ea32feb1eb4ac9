import { expect, test } from 'vitest'
import { temporaryFolder } from '@rollcall/runtime/testing'
import { openRegistry } from '../../testing/registry.ts'
import { run } from '../../testing/run.ts'

test.each([
  ['', 'Specify where to store the metrics'],
  ['--store d --remote-write http://h', 'Omit --store, --keep and --max-size'],
  ['--remote-write http://h --keep 2d', 'Omit --store, --keep and --max-size'],
  ['--remote-write http://h --max-size 1GiB', 'Omit --store, --keep and --max-size'],
  ['--store d --remote-ca f', 'Omit --remote-headers and --remote-ca'],
  ['--store d --remote-headers f', 'Omit --remote-headers and --remote-ca'],
  ['--store d --keep 23h', '--keep must be at least 1d'],
  ['--store d --max-size 10GB', '--max-size must be 1MiB or more'],
  ['--store d --max-size 1023KiB', '--max-size must be 1MiB or more'],
  ['--store d --every 2m', '--every must be from 200ms to 1m'],
  ['--store d --backfill 8d', '--backfill must be from 0s to'],
  ['--store d --app shop', 'Add --group to --app'],
  ['--remote-write user:s3cret@h:9090', '--remote-write must be a URL that begins with http://'],
  ['--remote-write http://me:s3cret%@h', 'Write "%" as %25'],
  ['--remote-write http://h --remote-headers /missing', 'Cannot read /missing'],
])('refuses "%s"', async (options, message) => {
  const { code, err } = await run(['sentinel', 'fetch', ...options.split(' ').filter(Boolean)])
  expect({ code, err }).toEqual({ code: 2, err: [expect.stringContaining(message)] })
  expect(err.join()).not.toContain('s3cret')
})

test('refuses a group with other shards, and leaves it as it is', async () => {
  await using registry = await openRegistry()
  await registry.run(['group', 'put', 'sentinel-fetchers', '--count', '3'])
  await using folder = await temporaryFolder()
  expect(await registry.run(['sentinel', 'fetch', '--store', folder.path])).toMatchObject({
    code: 2,
    err: [expect.stringContaining("rollcall group set sentinel-fetchers --sentinel '*'")],
  })
})
