import { MACHINE_SERVICE, NETWORKS_METADATA_KEY } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { setUpApp } from '../../testing/index.ts'
import { machineNetworkNotes } from './machine-networks.ts'

const TWO = '10.0.0.1/24,fd09::1/64'

/** Returns the notes of a node with these machines, each as `ID NETWORKS ENV`. */
async function notesAbout(machines: readonly string[]): Promise<string[]> {
  await using t = await setUpApp()
  for (const [id = '', networks, env] of machines.map((machine) => machine.split(' '))) {
    const metadata = {
      addresses: '10.0.0.1,10.9.0.1',
      ...(networks !== undefined && { [NETWORKS_METADATA_KEY]: networks }),
    }
    t.register({ service: MACHINE_SERVICE, id, ...(env !== undefined && { env }) }, { metadata })
  }
  return await machineNetworkNotes({ instances: t.plane, clock: t.clock })
}

test('says nothing about an agent that reports no networks, or any other text', async () => {
  expect(await notesAbout(['a', 'b run:1', 'c 1:run', `d ${'1'.repeat(201)}`])).toEqual([])
})

test('names the machines of all envs with several networks, or without a chosen one', async () => {
  expect(await notesAbout(['a', `b ${TWO} staging`, 'c unmatched', 'd unmatched'])).toEqual([
    expect.stringMatching(/several networks on b \(10.0.0.1\/24, fd09::1\/64\)\. .*--networks/),
    expect.stringContaining('matches no address on c, d, so'),
  ])
})

test('names the same machines at every node, and counts the rest', async () => {
  const machines = Array.from({ length: 5 }, (_, at) => `m${at} unmatched`)
  const notes = await notesAbout(machines)
  expect(notes).toEqual([expect.stringContaining('on m0, m1, m2 and 2 more,')])
  expect(await notesAbout(machines.toReversed())).toEqual(notes)
})
