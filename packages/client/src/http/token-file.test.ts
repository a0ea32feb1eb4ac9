import { mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { FakeClock, StandIn, until } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { RollcallClient } from '../client.ts'
import { problem } from '../testing/stand-in.ts'

test('a watch that the node ends connects again until Kubernetes has put the next token in place', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-token-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const at = (...path: string[]) => join(folder, ...path)
  const project = (token: string) => {
    mkdirSync(at(`..${token}`))
    writeFileSync(at(`..${token}`, 'token'), token)
    symlinkSync(`..${token}`, at('..next'))
    renameSync(at('..next'), at('..data'))
  }
  project('one')
  symlinkSync('..data/token', at('token'))
  let end = () => {}
  let valid = 'Bearer one'
  await using server = await StandIn.open(({ headers }, response) => {
    if (headers.authorization !== valid) return problem(response, 401, { code: 'unauthenticated' })
    response
      .writeHead(200, { 'content-type': 'text/event-stream' })
      .write('event: ping\ndata: {}\n\n')
    end = () => void response.end()
  })
  const clock = new FakeClock()
  const options = { servers: [server.url], tokenFile: at('token'), clock, timeoutMs: 1e9 }
  await using client = new RollcallClient(options)
  const stop = new AbortController()
  const events = client.watch({ services: ['a'], signal: stop.signal })
  const watched = events[Symbol.asyncIterator]().next()
  await until('it is connected', () => server.seen[0])

  valid = 'Bearer two'
  end()
  await until('it is refused', () => clock.advance(500).then(() => server.seen[1]))
  project('two')
  rmSync(at('..one'), { recursive: true })
  await until('it is connected again', async () => {
    await clock.advance(500)
    return server.seen.find(({ headers }) => headers.authorization === valid)
  })
  stop.abort()

  expect((await watched).done).toBe(true)
  valid = 'Bearer three'
  await using neverAccepted = new RollcallClient(options)
  const first = neverAccepted.watch({ services: ['a'], signal: new AbortController().signal })
  await expect(first[Symbol.asyncIterator]().next()).rejects.toMatchObject({
    code: 'unauthenticated',
  })
})
