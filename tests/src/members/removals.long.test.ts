/**
 * Removals of members that would cost the catalog its majority.
 *
 * @module
 */

import { readFileSync } from 'node:fs'
import { API_BASE, type Problem } from '@rollcall/protocol'
import { start, systemClock } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { call } from '../support/http.ts'
import { MemberNodes } from '../support/member-nodes.ts'

const IDS = ['n1', 'n2', 'n3']
/** Far less than the five seconds after which etcd trusts a member. */
const CRASHES_WITHIN_MS = 1_500

async function cluster(nodes: MemberNodes, ids: readonly string[]): Promise<void> {
  await nodes.startAll(ids)
  for (const id of ids) await nodes.untilVoters(id, ids.length)
  await nodes.putSoon('n1', 'kept')
}

/** Returns `removed`, or the code and the text of the refusal. */
async function removeAt(nodes: MemberNodes, at: string, id: string): Promise<string> {
  const url = `${nodes.server(at).url}${API_BASE}/cluster/members/${id}`
  const { status, text } = await call(url, { method: 'DELETE' })
  if (status < 300) return 'removed'
  const { code, detail } = JSON.parse(text) as Problem
  return `${code}: ${detail}`
}

/** Repeats a removal while a busy machine delays it, until its outcome matches `final`. */
function decided(removal: () => Promise<string>, final: RegExp): Promise<string> {
  return until('the removal is decided', async () => {
    const outcome = await removal()
    const match = final.exec(outcome)
    if (!match) throw new Error(outcome)
    return match[0]
  })
}

/** Sends a signal to the etcd of a node, if it runs. */
function signalEtcd(nodes: MemberNodes, id: string, signal: NodeJS.Signals): void {
  const { pid } = nodes.server(id)
  const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g) ?? []
  try {
    for (const child of children) process.kill(Number(child), signal)
  } catch {
    // The process has just exited.
  }
}

test('if all nodes remove themselves at once, one member stays and accepts writes', async () => {
  await using nodes = new MemberNodes()
  await cluster(nodes, IDS)

  const outcomes = await Promise.all(
    IDS.map((id) => decided(() => removeAt(nodes, id, id), /^removed|^last_voter/)),
  )

  expect(outcomes.toSorted()).toEqual(['last_voter', 'removed', 'removed'])
  const last = IDS[outcomes.indexOf('last_voter')] ?? ''
  await nodes.putSoon(last, 'new')
  await nodes.untilRead(last, 'kept')
})

test('beside a frozen member, only one of two running members is removed', async () => {
  await using nodes = new MemberNodes()
  await cluster(nodes, [...IDS, 'n4'])
  signalEtcd(nodes, 'n4', 'SIGSTOP')

  const outcomes = await Promise.all(
    ['n2', 'n3'].map((id) => decided(() => removeAt(nodes, 'n1', id), /^removed|respond: "n4"/)),
  )

  expect(outcomes.toSorted()).toEqual(['removed', 'respond: "n4"'])
  await nodes.putSoon('n1', 'new')
})

test('a member that crashes soon after each start does not count, but can be removed', async () => {
  await using nodes = new MemberNodes()
  await cluster(nodes, IDS)
  await using _crashing = start({
    run: async (signal) => {
      do signalEtcd(nodes, 'n3', 'SIGKILL')
      while (await systemClock.sleep(CRASHES_WITHIN_MS, signal))
    },
  })
  await nodes.putSoon('n1', 'elected')

  expect(await removeAt(nodes, 'n1', 'n2')).toMatch(/^unavailable/)
  await decided(() => removeAt(nodes, 'n1', 'n3'), /^removed/)
  await nodes.untilVoters('n1', 2)
})
