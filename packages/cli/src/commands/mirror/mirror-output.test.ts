import { expect, test } from 'vitest'
import { run } from '../../testing/run.ts'
import { refusal, standIn } from '../../testing/stand-in.ts'

test("prints a node's refusal with advice for a command, and escapes control characters", async () => {
  const detail = '\u001B[2J; send a valid token in the header "X-Consul-Token"'
  await using node = await standIn(() => refusal(403, 'forbidden', detail))
  await using consul = await standIn(() => ({ status: 403 }))

  const { err } = await run(['mirror', 'consul', consul.url, '--server', node.url, '--dry-run'])

  expect(err.join('\n')).toContain('\\u001b[2J; set --token or ROLLCALL_TOKEN')
})
