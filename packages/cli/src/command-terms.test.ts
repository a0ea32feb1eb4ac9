import { expect, test } from 'vitest'
import * as server from '@rollcall/server'
import { accessText } from '@rollcall/server/testing'
import { lineLog } from './io/line-log.ts'
import { openRegistry } from './testing/registry.ts'
import { run } from './testing/run.ts'

const SET_TOKEN = 'set --token or ROLLCALL_TOKEN, or run "rollcall login"'

test('a refusal names what the user of a command can type', async () => {
  await using registry = await openRegistry()
  const said = async (line: string) => (await registry.run(line.split(' '))).err.join('\n')
  for (const zone of ['east', 'west'])
    await said(`register web a --address http://127.0.0.1:1 --persistent --zone ${zone}`)

  expect(await said('drain web a')).toContain('choose one with --zone.')
  expect(await said('drain web b')).toContain('run "rollcall explain" to see why')
  expect(await said('instances mail')).toContain('"rollcall services" lists the services.')
  expect(await said('cancel web b')).toContain('run "rollcall explain" to see why')
  expect(await said('lease get 7')).toContain('"rollcall lease grant"')
  expect(await said('kv rollback k')).toContain('"rollcall kv retention set"')
  expect(await said('kv history k --revision 1')).toContain('"rollcall kv history"')
  expect(await said('drain web a --json')).toMatch(/"detail":".* --zone\."/)
})

test.each([
  ['services', SET_TOKEN],
  ['doctor', SET_TOKEN],
  ['services --token wrong', 'The token is not valid for this node;'],
])('"%s" names no header', async (line, advice) => {
  await using registry = await openRegistry({ access: accessText({ team: [] }) })
  const { out, err } = await registry.run(line.split(' '))
  expect([...out, ...err]).toEqual([expect.stringContaining(advice)])
})

test('the reason of a warning is rewritten too', () => {
  const lines: string[] = []
  const log = lineLog({ err: (line) => lines.push(line) }, { json: false })
  log.warn({ reason: 'No token; send the header "Authorization: Bearer <token>".' }, 'refused')
  expect(lines).toEqual([`Refused: No token; ${SET_TOKEN}.`])
})

test('raftd names its own flags, and variables for the other options of a node', async () => {
  const { err } = await run(['raftd', '-raddr', 'nowhere', './n'], {
    server,
    env: { ROLLCALL_ETCD: 'http://user:password@127.0.0.1:1' },
  })
  expect(err.join()).toContain('-raddr must be')
  expect(err.join()).toContain('with ROLLCALL_ETCD_USER')
  expect(err.join()).not.toContain('--')
})
