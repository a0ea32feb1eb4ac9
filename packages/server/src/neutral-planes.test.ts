import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'

const SERVER = import.meta.dirname
const PROTOCOL = /consul(?!t)|eureka|nacos/i

/** Returns the lines of the product's source in a folder that name a protocol. */
function mentionsIn(folder: string): string[] {
  return readdirSync(join(SERVER, folder), { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts') && !/\.test\.ts$|\btesting\b/.test(file))
    .flatMap((file) =>
      readFileSync(join(SERVER, folder, file), 'utf8')
        .split('\n')
        .filter((line) => PROTOCOL.test(line))
        .map((line) => `${file}: ${line.trim()}`),
    )
}

test.each(['instances', 'catalog'])(
  'the plane in %s names no protocol of other registries',
  (plane) => {
    expect(mentionsIn(plane)).toEqual([])
  },
)

test('the same search finds the names in a folder that may use them', () => {
  expect(mentionsIn('consul')).not.toEqual([])
})
