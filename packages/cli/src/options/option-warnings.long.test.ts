import { expect, test } from 'vitest'
import { commandPath } from '../command-path.ts'
import { firstExample, parseOnly, runnableCommands, withOptions } from '../testing/command-tree.ts'

test('every option that accepts 47s warns about 47', () => {
  const accepts = (words: readonly string[]) => {
    try {
      return parseOnly(words)
    } catch {
      return undefined
    }
  }
  const durations = runnableCommands().flatMap((command) =>
    command.options
      .filter((option) => option.parseArg !== undefined && !option.argChoices)
      .map(({ long = '' }) => ({ command, long }))
      .filter(({ long }) => long !== '--timeout' || commandPath(command) === 'services')
      .filter(({ long }) => {
        const parsed = (value: string) => accepts(withOptions(firstExample(command), [long, value]))
        return parsed('47s') !== undefined && parsed('47x') === undefined
      }),
  )
  expect(durations.length).toBeGreaterThan(10)
  for (const { command, long } of durations) {
    expect(parseOnly(withOptions(firstExample(command), [long, '47'])).warnings).toContainEqual(
      expect.stringContaining(`${long} 47 means 47 ms`),
    )
  }
})
