import { expect, test } from 'vitest'
import { until } from '@rollcall/runtime/testing'
import { openRegistryWithOutput } from '../../testing/script-output.ts'

interface Row {
  readonly name: string
  readonly leader: { readonly token: number; readonly lease: number }
  readonly candidates: number
}

async function setUp() {
  const s = await openRegistryWithOutput()
  const leaders = async () => {
    const { text } = await s.run(['leaders', '--json'])
    return (JSON.parse(text) as { elections: Row[] }).elections
  }
  return {
    ...s,
    leaders,
    lead: (body: string, ...options: string[]) =>
      s.begin([
        'leader',
        'job',
        ...(options.includes('--ttl') ? [] : ['--ttl', '60s']),
        ...options,
        ...s.script(body),
      ]),
    untilCandidates: (count: number) =>
      until(
        `${count} campaign`,
        async () => (await leaders())[0]?.candidates === count || undefined,
      ),
  }
}

const STAY = 'setInterval(() => {}, 1000);'

test('runs the command on one machine, and on the next one after it has stopped', async () => {
  await using s = await setUp()
  const first = s.lead(`say(process.env.ROLLCALL_LEADER_TOKEN); ${STAY}`)
  await s.untilOutput(';')
  const next = s.lead("say('next')")
  await s.untilCandidates(2)
  const [election] = await s.leaders()
  expect(await s.output()).toBe(`${election?.leader.token};`)
  const { out } = await s.run(['leaders'])
  expect(out[0]).toMatch(/^NAME +LEADER +TOKEN +LEASE +JOINED +CANDIDATES$/)
  expect(out[1]).toMatch(
    new RegExp(`^job +\\S+ +${election?.leader.token} +\\d+ +2023-11-14T\\S+Z +2$`),
  )

  first.signal('SIGTERM')
  expect(await first.code).toBe(143)
  expect(await next.code).toBe(0)
  expect(await s.output()).toBe(`${election?.leader.token};next;`)
  expect(await s.leaders()).toEqual([])
})

test('stops the command when the lead is lost, and campaigns again', async () => {
  await using s = await setUp()
  const body = `process.on('SIGTERM', () => { say('stopped'); process.exit(0) }); say('up'); ${STAY}`
  const running = s.lead(body, '--ttl', '4s')
  await s.untilOutput('up')
  const [election] = await s.leaders()
  await s.run(['lease', 'revoke', String(election?.leader.lease)])
  await s.untilOutput('up;stopped;up')
  running.signal('SIGTERM')
  expect(await running.code).toBe(0)
  // A renewal or a check of the token notices the loss, whichever is due first.
  const loss =
    /^Not the leader, campaigning again: (?:Lease \d+ is lost: it|.+: its lease) has ended/
  expect(running.err).toEqual([expect.stringMatching(loss)])
})

test('lets another machine run a command that fails, and campaigns again', async () => {
  await using s = await setUp()
  const failing = s.lead("say('failed'); process.exit(5)")
  await s.untilOutput('failed;failed')
  const other = s.lead(`say('other'); ${STAY}`)
  await s.untilOutput('other')
  await s.untilCandidates(2)
  failing.signal('SIGINT')
  expect(await failing.code).toBe(130)
  expect(failing.err[0]).toMatch(/^The command failed, campaigning again. code=5 waitMs=\d+$/)
  other.signal('SIGTERM')
  await other.code
})

test('exits if the command cannot be started', async () => {
  await using s = await setUp()
  const { code, err } = await s.run(['leader', 'job', '--', '/none/such'])
  expect([code, err]).toEqual([127, [expect.stringContaining('ENOENT')]])
})
