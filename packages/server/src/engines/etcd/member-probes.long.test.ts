import { start, systemClock } from '@rollcall/runtime'
import { onTestFinished, test } from 'vitest'
import { ScriptedEtcd } from '../../testing/etcd/scripted-etcd.ts'
import { soon } from '../../testing/soon.ts'
import { MemberProbes } from './member-probes.ts'
import type { EtcdMember } from './client/messages.ts'

/** Starts a member that identifies itself, and returns its row of the list of members. */
async function startMember(ID: string) {
  const etcd = await ScriptedEtcd.start()
  onTestFinished(() => etcd[Symbol.asyncDispose]())
  etcd.status = { header: { member_id: ID } }
  const member: EtcdMember = {
    ID,
    name: `m${ID}`,
    clientURLs: [etcd.url],
    peerURLs: [],
    isLearner: false,
  }
  return { etcd, member, url: etcd.url, stop: () => etcd[Symbol.asyncDispose]() }
}

function probe(endpoints: readonly string[], members: readonly EtcdMember[]) {
  const probes = new MemberProbes({ endpoints, clock: systemClock, members: () => members })
  const running = start(probes)
  onTestFinished(() => running[Symbol.asyncDispose]())
  return async (expected: Readonly<Record<string, string>>) => {
    const seen = () => Object.fromEntries(probes.view().map(({ name, state }) => [name, state]))
    const wanted = JSON.stringify(expected)
    await soon(`the members are ${wanted}`, () => JSON.stringify(seen()) === wanted)
  }
}

test('a member that stops answering has failed until it answers again', async () => {
  const [first, second] = [await startMember('1'), await startMember('2')]
  const untilSeen = probe([first.url], [first.member, second.member])
  await untilSeen({ m1: 'running', m2: 'running' })
  await second.stop()
  await untilSeen({ m1: 'running', m2: 'failed' })
})

test('a member has failed if it never answers at a configured endpoint', async () => {
  const [first, second] = [await startMember('1'), await startMember('2')]
  await second.stop()
  await probe(
    [first.url, second.url],
    [first.member, second.member],
  )({
    m1: 'running',
    m2: 'failed',
  })
})

test('the state is unknown if another process, or none, answers at the advertised address', async () => {
  const [first, stopped] = [await startMember('1'), await startMember('2')]
  await stopped.stop()
  // By default, every member of etcd advertises localhost.
  const elsewhere = { ...stopped.member, ID: '3', name: 'm3', clientURLs: [first.url] }
  const members = [first.member, stopped.member, elsewhere]
  const untilSeen = probe([first.url], members)
  await untilSeen({ m1: 'running', m2: 'unknown', m3: 'unknown' })
  await first.stop()
  await untilSeen({ m1: 'failed', m2: 'unknown', m3: 'unknown' })
})
