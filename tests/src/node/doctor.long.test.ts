/** `rollcall doctor` with real nodes. */

import type { Risk } from '@rollcall/protocol'
import { TcpProxy, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { startPeerNodes } from '../support/peer-nodes.ts'
import { runCli } from '../support/run-cli.ts'
import { SmallDisk } from '../support/small-disk.ts'
import { startServer } from '../support/spawn-server.ts'

interface Found {
  readonly checks: number
  readonly risks: readonly (Risk & { readonly node: string | null })[]
}

async function doctor(...args: string[]): Promise<[code: number | null, checks: string[]]> {
  const { code, stdout } = await runCli(['doctor', '--json', ...args])
  const { risks } = JSON.parse(stdout) as Found
  return [code, risks.map(({ node, check }) => `${node} ${check}`)]
}

test('finds a full disk and a low limit of open files, also without a node', async () => {
  await using disk = await SmallDisk.mount(16)
  await using server = await startServer({ data: disk.path, openFilesMax: 512 })
  expect(server.stderr.filter((line) => line.includes('found a risk'))).toEqual([
    expect.stringContaining('"check":"files"'),
  ])
  expect(await doctor('--server', server.url)).toEqual([1, [expect.stringMatching(/ files$/)]])
  disk.fill()
  const both = [expect.stringMatching(/ files$/), expect.stringMatching(/ disk$/)]
  expect(await doctor('--server', server.url)).toEqual([1, both])
  await server.stop()

  await using deadEnd = await TcpProxy.open()
  const nowhere = ['--server', `http://${deadEnd.address}`]
  expect(await doctor(...nowhere, '--data', disk.path)).toEqual([1, ['null answer', 'null disk']])
})

test('finds lost nodes and separate catalogs in a cluster', async () => {
  const { a, b, c } = await startPeerNodes()
  const servers = ['--server', [a, b, c].map(({ url }) => url).join(',')]
  expect(await doctor(...servers)).toEqual([1, ['a catalog', 'b catalog', 'c catalog']])
  const { stdout, stderr } = await runCli(['doctor', ...servers, '--ignore', 'catalog'])
  expect(stdout).toMatch(/^No risks found in \d+ checks\.$/)
  expect(stderr).toMatch(/^Memory of a: .*\n {2}stored data.*\n {2}working memory: cached answers /)
  await c.kill9()
  const asked = ['--server', a.url, '--ignore', 'catalog']
  const found = await until('the node is lost', async () => {
    const [code, risks] = await doctor(...asked)
    return code === 1 ? risks : undefined
  })
  expect(found).toEqual(['null peers'])
})
