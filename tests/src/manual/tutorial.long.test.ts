/**
 * Follows the pages that a new user reads: saves their files, types their commands, and compares
 * the output with the page.
 *
 * @module
 */

import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { FROM_SOURCE, ROOT, temporaryFolder, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { etcdProgram } from '../../../scripts/programs/etcd.mjs'
import { stepsOf, type Step } from '../support/page-steps.ts'
import { Reader } from '../support/reader.ts'

const README = read('README.md')
/** The commands in the tables and sentences of the README. */
const INLINE = /^(rollcall |raftd |curl |java |npm start -- )/
/** `npm test` would run the tests again, and a mirror needs another registry; see `conformance/mirror`. */
const NOT_RUN = /^(npm test|rollcall mirror )/
const CLUSTER = 'npm run cluster'
/** The programs that the pages expect their reader to have. */
const OWN_PROGRAMS: readonly Step[] = [
  {
    file: 'orders.js',
    content: `import { createServer } from 'node:http'
      createServer((request, response) => response.end()).listen(8080, '127.0.0.1')`,
  },
  { file: 'reindex.sh', content: '#!/bin/sh\necho done' },
  { file: 'fetch.sh', content: '#!/bin/sh\necho "fetching $1"; exec sleep infinity' },
  { command: `java() { node ${FROM_SOURCE.join(' ')} tests/src/support/sentinel-app.ts "$@"; }` },
]

test.concurrent('the tutorial works on a machine on which nothing runs', async () => {
  await using folder = await temporaryFolder()
  await using reader = await Reader.open(folder.path)
  await followTutorial(reader)
  expect(await reader.run('jobs -r')).toBe('')
})

test.concurrent('the README, the tutorial and the design pages work one after the other', async () => {
  await using folder = await temporaryFolder()
  await using reader = await Reader.open(folder.path)
  await reader.follow(OWN_PROGRAMS)
  await followReadme(reader)
  await stopLeader(reader)
  await followTutorial(reader)
  await until('the stopped node has returned to its cluster', async () => {
    expect(await reader.outputOf(CLUSTER)).toMatch(/has stopped.*The cluster is ready/s)
    return true
  })

  // The page on raftd tells its reader to install etcd.
  await reader.run(`PATH="$PATH:${dirname(etcdProgram().path)}"`)
  const designs = README.match(/docs\/designs\/[\w-]+\.md/g) ?? []
  expect(designs).toHaveLength(4)
  for (const page of designs) {
    await reader.follow(stepsOf(read(page)))
    await reader.follow(stepsOf(lastColumnOf(read(page)), INLINE))
  }

  expect(await reader.exited()).toEqual([])
  // The agent has found the program that the README registers, but clients get it only once.
  expect(await reader.run('cat *.log')).toMatch(/^\+ orders \S+:8080 /m)
  expect((await reader.run('rollcall instances orders')).match(/:\/\/\S+:8080/g)).toHaveLength(1)
  expect(await reader.run('grep "members recover" *.log .rollcall/cluster/*.log')).toBe('')
  expect(await reader.run(`${CLUSTER}; echo "exit $?"`)).toMatch(
    /could not start:\nAnother server .*exit 1$/s,
  )
  await reader.stop(CLUSTER)
})

function read(page: string): string {
  return readFileSync(join(ROOT, page), 'utf8')
}

/** Returns the cells of the column "see it work"; empty for a page without one. */
function lastColumnOf(page: string): string {
  const table = /\| see it work \|\n(.*?)\n\n/s.exec(page)?.[1] ?? ''
  return table.replaceAll(/^.* \| /gm, '')
}

async function followReadme(reader: Reader): Promise<void> {
  await reader.run('PATH_AT_LOGIN=$PATH')
  for (const step of stepsOf(README, INLINE)) {
    if ('file' in step || NOT_RUN.test(step.command)) continue
    const { command } = step
    // This exception is an instruction in the text of the README.
    if (command.startsWith('npm start -- ')) await reader.stop('npm start')
    await reader.type(step)
    // From here on, the installed command is used, as in a new terminal.
    if (command.startsWith('npm install -g')) await reader.run('PATH=$PATH_AT_LOGIN')
  }
}

/** Types the commands that `npm run cluster` prints. */
async function stopLeader(reader: Reader): Promise<void> {
  const guide = await reader.outputOf(CLUSTER)
  const [, leader, dashboard] = /(\S+) is its leader\.\ndashboard: (\S+)/.exec(guide) ?? []
  const [path = '', put = '', kill = '', members = '', get = ''] =
    guide.match(/(?<=^ {2})\S.*/gm) ?? []
  expect(README).toContain(`$ ${path}\n`)
  await reader.follow([{ command: put }, { command: kill }])
  await until('another node is the leader', async () => {
    expect(await reader.outputOf(CLUSTER)).toContain(`${leader} has stopped`)
    expect(await reader.run(members)).toMatch(new RegExp(`^(?!${leader})node.* leader$`, 'm'))
    return true
  })
  await reader.follow([{ command: get, output: 'hello' }, { command: `curl -f ${dashboard}` }])
}

async function followTutorial(reader: Reader): Promise<void> {
  const page = read('docs/start/tutorial.md').replace('/path/to/rollcall-*.tgz', reader.archive)
  const steps = stepsOf(page)
  expect(steps.length).toBeGreaterThan(30)
  const state = 'jobs -rp; pwd; env | grep ^ROLLCALL_'
  const before = await reader.run(state)
  await reader.follow(steps)
  expect(await reader.run(state)).toBe(before)
}
