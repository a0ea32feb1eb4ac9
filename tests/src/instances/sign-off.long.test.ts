/** A program whose handler of a signal exits before the SDK can send a request. */

import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { RollcallClient } from '@rollcall/client'
import { Child, freePort, temporaryFolder } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { startServer } from '../support/spawn-server.ts'

const TOKEN = 'the-token-of-the-program'
const PROGRAM = `import { connect } from 'rollcall'
const registry = connect({ env: 'test' })
for (const service of ['orders', 'billing']) await registry.register(service, { address: 'http://h:1' })
process.on('SIGTERM', () => process.exit(7))
console.log('started')`

async function startProgram(env: Readonly<Record<string, string>>): Promise<Child> {
  const program = new Child({ args: ['--input-type=module', '--eval', PROGRAM], env })
  await program.line('that it has started', (line) => line)
  return program
}

test('cancels all instances at the first server that answers, and keeps the exit status', async () => {
  await using folder = await temporaryFolder()
  await using node = await startServer({ env: { ROLLCALL_TOKEN: TOKEN } })
  await using client = new RollcallClient({ servers: [node.url], token: TOKEN, env: 'test' })
  const tokenFile = join(folder.path, 'token')
  await writeFile(tokenFile, TOKEN)
  const servers = `http://127.0.0.1:${await freePort()},${node.url}/`
  await using program = await startProgram({
    ROLLCALL_SERVER: servers,
    ROLLCALL_TOKEN_FILE: tokenFile,
  })
  expect((await client.services()).services).toHaveLength(2)

  expect(await program.stop('SIGTERM')).toEqual({ code: 7, signal: null })

  expect([(await client.services()).services, program.stderr]).toEqual([[], []])
})

test('says so if no server confirms the cancel', async () => {
  await using node = await startServer()
  await using program = await startProgram({ ROLLCALL_SERVER: node.url })
  await node.kill9()

  expect(await program.stop('SIGTERM')).toEqual({ code: 7, signal: null })

  expect(program.stderr).toEqual([expect.stringContaining('could not cancel registrations')])
})
