/**
 * A service of Consul's API and a session on a machine with a real agent, in a cluster that restarts.
 *
 * @module
 */

import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { MemberNodes } from '../support/member-nodes.ts'
import { runCli, startCli } from '../support/run-cli.ts'

const IDS = ['n1', 'n2', 'n3']

test('serfHealth and a session outlast restarts of all nodes, and end with the agent', async () => {
  await using nodes = new MemberNodes()
  await nodes.startAll(IDS)
  await nodes.untilVoters('n1', 3)
  const env = { ROLLCALL_SERVER: IDS.map((id) => nodes.server(id).url).join(',') }
  const ask = async (id: string, path: string, body?: object): Promise<string> => {
    const request = body && { method: 'PUT', body: JSON.stringify(body) }
    return await (await fetch(`${nodes.server(id).url}/v1/${path}`, request)).text()
  }
  const shows = (path: string, text: string) =>
    until(`all nodes show ${text} in ${path}`, async () => {
      const answers = await Promise.all(IDS.map((id) => ask(id, path)))
      return answers.every((answer) => answer.includes(text)) || undefined
    })
  const doctor = async () => (await runCli(['doctor'], env)).stdout

  await ask('n1', 'agent/service/register', { Name: 'web', Port: 80 })
  const session = await ask('n2', 'session/create', { Name: 'cron', LockDelay: '0s' })
  const { ID } = JSON.parse(session) as { ID: string }
  await ask('n3', `kv/lock?acquire=${ID}`, {})
  expect(await doctor()).toContain(`rollcall session end ${ID}`)

  await using agent = startCli(['agent'], env)
  await until(
    'the session follows the machine',
    async () => !(await doctor()).includes(ID) || undefined,
  )
  for (const id of IDS) {
    await nodes.server(id).stop()
    await nodes.start(id, { join: await nodes.listOf(IDS) })
    await nodes.untilVoters(id, 3)
    expect(await ask(id, 'health/service/web?passing')).toContain('"web"')
    expect(await ask(id, 'kv/lock')).toContain(ID)
  }

  await agent.stop()
  await shows('health/state/critical', 'serfHealth')
  await shows('health/service/web', 'is gone')
  await until(
    'the lock is free',
    async () => !(await ask('n1', 'kv/lock')).includes(ID) || undefined,
  )
  expect((await runCli(['explain', 'web'], env)).stdout).toContain('the agent of the machine')

  await using _again = startCli(['agent'], env)
  await shows('health/service/web?passing', '"web"')
})
