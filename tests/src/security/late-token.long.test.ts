/** Commands that run for ever, while the next token reaches their file later than the node. */

import { createHash } from 'node:crypto'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { RollcallClient } from '@rollcall/client'
import { temporaryFolder, until, type Child } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { runCli, startCli } from '../support/run-cli.ts'
import { startServer } from '../support/spawn-server.ts'

const TTL = ['--ttl', '5s']
const WITHIN = { timeout: 60_000 }
const PROGRAM = ['--', 'sh', '-c', 'trap "echo stops; exit" TERM; echo runs; sleep 600 & wait']

const entry = (name: string, token: string) =>
  `  ${name}: { tokens: 'sha256:${createHash('sha256').update(token).digest('hex')}', policies: operator }\n`
const accessWith = (token: string) => `principals:\n${entry('ops', 'ops')}${entry('team', token)}`

function untilPrinted(child: Child, text: string, times = 1): Promise<true> {
  return until(`"${text}" is printed ${times} times`, () => {
    if (child.hasEnded) throw new Error(`The command has ended:\n${child.output}`)
    return child.output.split(text).length > times || undefined
  })
}

test('commands stop their work while their token is refused, and continue with the next one', async () => {
  await using folder = await temporaryFolder()
  const [access, tokenFile] = [join(folder.path, 'access.yaml'), join(folder.path, 'token')]
  await writeFile(access, accessWith('one'))
  await writeFile(tokenFile, 'one')
  await using node = await startServer({ args: ['--access', access] })
  await using ops = new RollcallClient({ servers: [node.url], token: 'ops' })
  const env = { ROLLCALL_SERVER: node.url, ROLLCALL_TOKEN_FILE: tokenFile }
  const { id: lease } = await ops.leases.grant({ ttlMs: 600_000 })
  await ops.locks.acquire('job', { owner: 'ops', lease })
  await ops.elections.campaign('taken', { candidate: 'ops', lease })

  await using worker = startCli(['work', 'pool', '--count', '1', ...TTL, ...PROGRAM], env)
  await using leader = startCli(['leader', 'free', ...TTL, ...PROGRAM], env)
  await using standby = startCli(['leader', 'taken', ...TTL, ...PROGRAM], env)
  await using waiter = startCli(['lock', 'job', ...TTL, ...PROGRAM], env)
  await using registrant = startCli(
    ['register', 'web', '--address', 'http://127.0.0.1:1', '--ttl', '9s'],
    env,
  )
  await Promise.all([worker, leader].map((child) => untilPrinted(child, 'runs')))
  const known = async () => {
    const [{ leases }, { services }] = await Promise.all([
      ops.leases.list(),
      ops.services({ prefix: 'web' }),
    ])
    const ofCommands = leases.filter(({ name }) => /^(worker|election|lock) /.test(name))
    return { leases: ofCommands.length, services: services.length }
  }
  await expect.poll(known, WITHIN).toEqual({ leases: 4, services: 1 })

  await writeFile(access, accessWith('two'))
  node.child.signal('SIGHUP')
  await Promise.all([worker, leader].map((child) => untilPrinted(child, 'stops')))
  await expect.poll(known, WITHIN).toEqual({ leases: 0, services: 0 })
  // A token that was never accepted is a mistake.
  for (const command of ['work', 'leader', 'lock']) {
    expect(await runCli([command, 'pool', ...PROGRAM], env)).toMatchObject({ code: 1 })
  }

  await writeFile(tokenFile, 'two')
  await ops.leases.revoke(lease)
  await Promise.all([worker, leader].map((child) => untilPrinted(child, 'runs', 2)))
  await Promise.all([standby, waiter].map((child) => untilPrinted(child, 'runs')))
  await untilPrinted(registrant, 'Registered', 2)
})
