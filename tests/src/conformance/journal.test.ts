/**
 * The journal of a killed node: with a damaged line, and across releases.
 *
 * @module
 */

import { mkdirSync, readdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { ServiceView } from '@rollcall/protocol'
import { temporaryFolder, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { commandOf } from '../../../scripts/programs/releases.ts'
import { Cluster } from '../support/cluster.ts'
import { callJson, instanceUrl, registration, serviceUrl } from '../support/http.ts'
import { COMMAND } from '../support/run-cli.ts'
import { startServer, type Server } from '../support/spawn-server.ts'

const ADDRESS = 'http://127.0.0.1:8080'
const DAMAGED_ADDRESS = 'http://127.0.0.3:8080'

/** Registers an instance, and kills the node when only its journal has it. Returns that file. */
async function killAfter(server: Server, id: string, url = server.url): Promise<string> {
  // A folder in the place of the unfinished snapshot prevents further snapshots.
  const blocker = join(server.data, 'instances.ndjson.tmp')
  await until('no snapshot is being written', () => mkdirSync(blocker, { recursive: true }))
  const body = registration({ addresses: [ADDRESS] })
  await callJson(instanceUrl(url, 'shop', id), { method: 'PUT', body })
  const journal = await until('the only journal has the instance', () => {
    const names = readdirSync(server.data).filter((name) => name.startsWith('instances-journal'))
    const path = join(server.data, names[0] ?? '')
    return names.length === 1 && readFileSync(path, 'utf8').includes(`"${id}"`) ? path : undefined
  })
  await server.kill9()
  rmdirSync(blocker)
  return journal
}

async function instancesAt(url: string): Promise<ServiceView['instances']> {
  return (await callJson<ServiceView>(serviceUrl(url, 'shop'))).instances
}

test.for(['this release', '0.7.0', '0.8.0'] as const)(
  'a damaged address loses against a healthy peer, in a journal of %s',
  async (writer) => {
    const command = writer === 'this release' ? COMMAND : await commandOf(writer, () => {})
    await using cluster = await Cluster.lay({ names: ['a', 'b'] })
    const [a, before] = await Promise.all([cluster.start('a'), cluster.start('b', { command })])
    const journal = await killAfter(before, 'one', a.url)
    writeFileSync(journal, readFileSync(journal, 'utf8').replaceAll(ADDRESS, DAMAGED_ADDRESS))

    const b = await cluster.start('b')
    await callJson(instanceUrl(b.url, 'shop', 'one'), { method: 'PATCH', body: { weight: 2 } })
    await cluster.agree()

    for (const url of cluster.urls)
      expect(await instancesAt(url)).toMatchObject([{ addresses: [ADDRESS], weight: 2 }])
  },
)

test.for(['0.6.0', '0.7.0', '0.8.0'] as const)(
  'this release and %s continue one journal in turns',
  async (release) => {
    const older = await commandOf(release, () => {})
    await using folder = await temporaryFolder()
    for (const [turn, command] of [older, COMMAND, older, COMMAND].entries()) {
      await using server = await startServer({ data: folder.path, command })
      if (turn > 0) expect(await instancesAt(server.url)).toHaveLength(turn)
      expect(server.child.output).not.toContain('damaged')
      await killAfter(server, `i${turn}`)
    }
  },
)
