import { readFileSync, writeFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { setUp } from './testing/set-up.ts'
import { setUpStarted, shownBy, web } from './testing/started-node.ts'

test('a journal that was cut anywhere keeps all complete changes, and the next process continues it', async () => {
  const { node, folder, path, journals } = await setUpStarted()
  const states = [{ bytes: 0, shown: shownBy(node) }]
  const steps = [
    () => node.register('d'),
    () => node.register('a', 'web', { version: 'größer' }),
    () => node.plane.cancel({ ...web, id: 'b' }),
    () => node.register('b', 'web', { version: '3' }),
    () => node.plane.cancel({ ...web, id: 'd' }),
  ]
  for (const step of steps) {
    step()
    await node.append()
    const bytes = readFileSync(path(journals()[0])).length
    states.push({ bytes, shown: shownBy(node) })
  }
  const [name = ''] = journals()
  const whole = readFileSync(path(name))
  const cuts = states.flatMap(({ bytes }) => [bytes - 2, bytes - 1, bytes, bytes + 1])
  for (let at = 0; at < whole.length; at += 37) cuts.push(at)
  for (const length of cuts.filter((at) => at >= 0)) {
    const disk = setUp(folder)
    writeFileSync(disk.path(name), whole.subarray(0, length))
    const second = disk.node()
    await second.load()
    const expected = states.findLast(({ bytes }) => bytes - 1 <= length)?.shown
    expect(shownBy(second), `${length} bytes`).toEqual(expected)
    second.register('later')
    await second.append()
    const third = disk.node()
    await third.load()
    expect(shownBy(third), `${length} bytes, continued`).toEqual(shownBy(second))
  }
})
