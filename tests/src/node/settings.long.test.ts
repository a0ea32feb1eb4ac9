/**
 * A rule of syntax on a real node, whose parsers run in a thread.
 *
 * @module
 */

import { API_BASE } from '@rollcall/protocol'
import { temporaryFolder } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { startServer } from '../support/spawn-server.ts'

const GOOD = Array.from({ length: 2_000 }, (_, at) => `key-${at}: \${VALUE:${at}}\n`).join('')

test('checks long values, also after a restart, and stops without waiting for the thread', async () => {
  await using folder = await temporaryFolder()
  const put = async ({ url }: { url: string }, path: string, body?: string) => {
    const answer = await fetch(`${url}${API_BASE}/${path}`, {
      method: 'PUT',
      ...(body && { body }),
    })
    return [answer.status, await answer.text()]
  }
  const refused = [400, expect.stringContaining('not valid YAML in line 2001, column 1')]
  {
    await using server = await startServer({ data: folder.path })
    await put(server, 'kv-syntax?prefix=config/')
    expect((await put(server, 'kv/config/a.yaml', GOOD))[0]).toBe(200)
    expect(await put(server, 'kv/config/a.yaml', `${GOOD}key-7: 1`)).toEqual(refused)
    expect(await server.child.stop()).toMatchObject({ code: 0 })
  }
  await using server = await startServer({ data: folder.path })
  expect(await put(server, 'kv/config/a.yaml', `${GOOD}key-7: 1`)).toEqual(refused)
})
