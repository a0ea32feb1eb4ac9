/**
 * Follows the tutorial with the packed package: saves its files, types its commands, and compares
 * their output with the page.
 *
 * @module
 */

import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { freePort, ROOT, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { archiveIn } from './support/archive.ts'
import { Shell } from './support/shell.ts'
import { temporaryFolder } from './support/temporary-folder.ts'

/** Commands that change nothing. A reader types more slowly than this test, which repeats them instead. */
const READS = /^(curl|cat|rollcall (services|instances|explain|consumers|locks)) ?/
/** A service with two instances could give the expected answer once by chance. */
const IN_A_ROW = 3

type Step = { file: string; content: string } | { command: string; output: string }

test('the commands of the tutorial print what it shows', async () => {
  await using folder = await temporaryFolder()
  let page = await readFile(join(ROOT, 'docs/start/tutorial.md'), 'utf8')
  page = page.replace('/path/to/rollcall-*.tgz', await archiveIn(folder.path))
  const ports = new Map<string, string>()
  for (const port of ['7070', '8080', '8081', '8082']) ports.set(port, String(await freePort()))
  page = page.replaceAll(/\b\d{4}\b/g, (number) => ports.get(number) ?? number)

  const node = `127.0.0.1:${ports.get('7070')}`
  await using shell = new Shell(folder.path, {
    ROLLCALL_HTTP: node,
    ROLLCALL_SERVER: `http://${node}`,
    npm_config_audit: 'false',
    npm_config_update_notifier: 'false',
    npm_config_prefer_offline: 'true',
  })
  const steps = stepsOf(page)
  expect(steps.length).toBeGreaterThan(30)
  for (const step of steps) {
    if ('file' in step) await writeFile(join(folder.path, 'tutorial', step.file), step.content)
    else await type(shell, step.command, patternOf(step.output))
  }
  expect(plain(await shell.run('jobs -r'))).toBe('')
})

async function type(shell: Shell, command: string, expected: RegExp): Promise<void> {
  const check = async () => {
    expect(plain(await shell.run(command))).toMatch(expected)
  }
  if (!READS.test(command)) return await check()
  await until(`"${command}" prints what the tutorial shows`, async () => {
    for (let round = 0; round < IN_A_ROW; round += 1) await check()
    return true
  })
}

/** A block of JavaScript names its file in the first line. */
function stepsOf(page: string): readonly Step[] {
  return [...page.matchAll(/^```(\w*)\n(.*?)^```$/gms)].flatMap<Step>(([, language, text = '']) => {
    const file = /^\/\/ (\S+)\n/.exec(text)?.[1]
    if (language === 'js' && file !== undefined) return [{ file, content: text }]
    if (language !== 'console') throw new Error(`The test cannot follow this block:\n${text}`)
    const [, ...commands] = text.split(/^\$ /m)
    return commands.map((lines) => {
      const [command = '', ...output] = lines.split('\n')
      return { command, output: output.join('\n') }
    })
  })
}

/** `…` stands for any text within a line. Alone in the last line, it stands for all further lines. */
function patternOf(output: string): RegExp {
  const literal = plain(output).replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&')
  return new RegExp(`^${literal.replace(/(?<=^|\n)…$/, '[^]+').replaceAll('…', '.+')}$`)
}

/** The widths of columns depend on the ports, and the order of instances on which registers first. */
function plain(output: string): string {
  return output
    .replaceAll(/ +/g, ' ')
    .replaceAll(/ ?\n\s*/g, '\n')
    .replaceAll(/^(o-2 .*)\n(o-1 .*)$/gm, '$2\n$1')
    .trim()
}
