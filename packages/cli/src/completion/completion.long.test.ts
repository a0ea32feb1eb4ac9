import { execFileSync } from 'node:child_process'
import { expect, test } from 'vitest'
import * as server from '@rollcall/server'
import { openRegistry } from '../testing/registry.ts'
import { run } from '../testing/run.ts'
import { standIn } from '../testing/stand-in.ts'
import { insertion, shellWords } from './shell-words.ts'

/** Returns the kind of the answer and its words. */
function wordsOf({ bytes }: { readonly bytes: Buffer }): string {
  const lines = bytes.toString().trimEnd().split('\n')
  return lines.map((line) => line.split('\t')[0]).join(' ')
}

test.each([
  [`a 'b c' "d \\"e" f\\ g`, ['a', 'b c', 'd "e', 'f g']],
  ['a  b ', ['a', 'b', '']],
  [`a --x="b 'c`, ['a', "--x=b 'c"]],
])('splits %s as a shell does', (line, words) => {
  expect(shellWords(line)).toEqual(words)
})

test.each([
  ['d', 'words dependencies drain deregister doctor'],
  ['--server http://127.0.0.1:1 kv --json d', 'words delete diff'],
  ['--se', 'words --server'],
  [
    'kv put --',
    'words --if-revision --lease --server --token --token-file --ca --client-cert --client-key --json --timeout --help',
  ],
  ['instances a --status s', 'words starting'],
  ['instances a --status=s', 'words --status=starting'],
  ['protection a ', 'words end forbid allow'],
  ['help ns m', 'words move'],
  ['server --ra', 'words --raft'],
  ['restore ', 'files'],
  ['server --config ', 'files'],
  ['register a -- -', 'files'],
  ['nonsense ', 'words'],
  ['--token ', 'words'],
  ['instances ', 'words'],
])('completes "%s" without a registry', async (line, words) => {
  const answer = await run(['__complete', '--', `rollcall ${line}`], { server })
  expect(answer).toMatchObject({ code: 0, err: [] })
  expect(wordsOf(answer)).toBe(words)
})

test('completes names from the registry, in the env of the line', async () => {
  await using registry = await openRegistry()
  for (const key of ['a/b/c', 'a/b/d', 'a/e f', 'a/\u001b[2J'])
    await registry.run(['kv', 'put', key, ''])
  for (const line of ['ns create s --kind inner', 'ns create s/db', 'group put g --count 1']) {
    await registry.run(line.split(' '))
  }
  const url = '/registry/v1/services/orders/instances/vm:80?env=lab'
  await registry.t.app.inject({ method: 'PUT', url, body: { addresses: ['http://127.0.0.1:1'] } })
  const complete = async (line: string, ...replaced: string[]) =>
    wordsOf(await registry.run(['__complete', '--', `rollcall ${line}`, ...replaced]))

  expect(await complete('watch o')).toBe('words')
  expect(await complete('--env lab watch o')).toBe('words orders')
  expect(await complete('drain --env=lab orders ')).toBe('words vm:80')
  expect(await complete('drain --env=lab orders vm:8', '8')).toBe('words 80')
  expect(await complete('kv get a/')).toBe('words a/b/ a/e f')
  expect(await complete('ns get s')).toBe('words s/')
  expect(await complete('search x --ns /s/')).toBe('words /s/db')
  expect(await complete('work ')).toBe('words g')
})

test('does not wait long for a registry that hangs', async () => {
  await using registry = await standIn(() => () => {})
  const env = { ROLLCALL_SERVER: registry.url, ROLLCALL_TIMEOUT: '10m' }
  expect(wordsOf(await run(['__complete', '--', 'rollcall watch '], { env }))).toBe('words')
})

test('bash reads each inserted text as the word, in and outside of quotes', () => {
  const word = String.raw`a:b $(echo x) 'c' "d" \e !f * é` + '`g`'
  const lines = ['', "'", '"'].map((quote) => {
    const kept = `printf '%s\\n' a:${quote}`
    return `${kept}${insertion(word, kept)}${quote}`
  })

  const output = execFileSync('bash', ['-c', lines.join('\n')], { encoding: 'utf8' })

  expect(output).toBe(`${word}\n`.repeat(3))
})

test('the script for bash passes the line up to the cursor, and does not evaluate the answer', async () => {
  const { bytes: script } = await run(['completion', 'bash'])
  const trial = `
    rollcall() { printf '%s\\n' words '$(echo x) y' "$3"; }
    COMP_LINE='rollcall kv get rest' COMP_POINT=11 _rollcall rollcall kv
    printf '%s\\n' "\${COMPREPLY[@]}"`

  const output = execFileSync('bash', ['-c', `${script.toString()}${trial}`], { encoding: 'utf8' })

  expect(output).toBe('$(echo x) y\nrollcall kv\n')
})
