/**
 * Messages, the files of `deploy/` and the manual name only what exists.
 *
 * @module
 */

import { expect, test } from 'vitest'
import { COMMAND_TERMS, inCommandTerms } from '../../packages/cli/src/command-terms.ts'
import { PAGE_TERMS } from '../../packages/dashboard/src/model/page-terms.ts'
import { commandFaults, commandsAt, hasOption, looseOptions, ownersIn } from './testing/commands.ts'
import {
  deployLines,
  developerLines,
  manualLines,
  sourceLines,
  type Line,
} from './testing/lines.ts'
import { pageFaults, settingFaults } from './testing/names.ts'

const [sources, deploy, manual] = [sourceLines(), deployLines(), manualLines()]
const all = [...sources, ...deploy, ...manual]
const [ANY, NODE] = [commandsAt(''), commandsAt('server')]
const ownersOf = ownersIn(sources)

/** These files are about the command lines of other programs, or have variables of CSS. */
const OF_OTHER_PROGRAMS =
  /applications\/|src\/completion\/|find-etcd|namespace-tree|Dockerfile|performance\.md|^examples/
/** Options of other programs that messages and the manual name. */
const FOREIGN = new Set([
  '--auto-compaction-mode',
  '--auto-compaction-retention',
  '--expose-gc',
  '--import',
  '--require',
  '--no-expose-gc',
  '--max-old-space-size',
  '--max-semi-space-size',
  '--min-semi-space-size',
  '--no-concurrent-marking',
  '--no-separate-gc-phases',
  '--stress-incremental-marking',
  '--no-stress-incremental-marking',
  '--max-request-bytes',
  '--max-txn-ops',
  '--quota-backend-bytes',
  '--data-binary',
  '--password',
  '--replicas',
  // Of `ansible-inventory`.
  '--list',
  // Prometheus' `--web.enable-remote-write-receiver`.
  '--web',
])

/** The parts whose messages can reach a command. Other fronts answer only their own clients. */
const REACHES_COMMANDS =
  /^packages\/(?!dashboard|server\/src\/(fronts\/(?!app|native|shared)|config|telemetry))/
/** A string that is only a method and a path names a route to the compiler, and is no message. */
const STEP_OF_PROGRAMS =
  /(?<!`)(?!(?<=')[A-Z]+ \S+')\b(GET|PUT|POST|DELETE|call) \/\w\S* \w|send the header|etcd[cu]tl [a-z-]/

function faultsIn(lines: readonly Line[], find: (line: Line) => readonly string[]): string[] {
  return lines.flatMap((line) => find(line).map((fault) => `${line.file}:${line.number}: ${fault}`))
}

function optionFaults({ file, text }: Pick<Line, 'file' | 'text'>): readonly string[] {
  if (OF_OTHER_PROGRAMS.test(file)) return []
  return looseOptions(text)
    .filter((option) => !FOREIGN.has(option) && !hasOption(ownersOf(file), option))
    .filter((option) => !(/\bnodes?\b/.test(text) && hasOption(NODE, option)))
    .map((option) => `its command has no option ${option}`)
}

test('each "rollcall …" is a command with these options', () => {
  const lines = all.filter(({ text }) => text.includes('rollcall '))
  expect(faultsIn(lines, commandFaults)).toEqual([])
})

test('an option in a message belongs to its command, or to a node that the message names', () => {
  const remedies = deploy.filter(({ text }) => /^\s*("?description"?:|summary:|#)/.test(text))
  expect(faultsIn([...sources, ...remedies], optionFaults)).toEqual([])
})

test('an option in the text of the manual exists', () => {
  const unknown = ({ text }: Line) =>
    looseOptions(text.match(/`--[^`]*`/g)?.join() ?? '').filter(
      (option) => !FOREIGN.has(option) && !hasOption(ANY, option),
    )
  expect(
    faultsIn(
      manual.filter(({ file }) => !OF_OTHER_PROGRAMS.test(file)),
      unknown,
    ),
  ).toEqual([])
})

test('each variable, limit, page and anchor exists', () => {
  expect(faultsIn(all, (line) => [...settingFaults(line.text), ...pageFaults(line)])).toEqual([])
})

test('each page that a comment, a design or the changelog names exists', () => {
  expect(faultsIn(developerLines(), pageFaults)).toEqual([])
})

test('no command advises a request of HTTP, or a step that only a node can take', () => {
  const lines = sources.filter(
    ({ file, text }) => REACHES_COMMANDS.test(file) && STEP_OF_PROGRAMS.test(text),
  )
  const steps = ({ text }: Line) => STEP_OF_PROGRAMS.exec(inCommandTerms(text))?.slice(0, 1) ?? []
  expect(faultsIn(lines, steps)).toEqual([])
})

test('each phrase that commands rewrite is part of a message', () => {
  const messages = sources.filter(({ file }) => !/^packages\/(?:cli|dashboard)\//.test(file))
  const isUsed = (phrase: string) => messages.some(({ text }) => text.includes(phrase))
  expect([...COMMAND_TERMS, ...PAGE_TERMS].filter(([phrase]) => !isUsed(phrase))).toEqual([])
})

test.each([
  ['use "rollcall cluster"', '"rollcall" has no command "cluster"'],
  ['see: rollcall members add ${id}', '"rollcall members" has no command "add"'],
  ['npx rollcall --json kv get a --force', '"rollcall kv get" has no option --force'],
  ['"rollcall protection" lists the services', '"rollcall protection" needs <service>'],
  ['Add --force.', 'its command has no option --force'],
  ['Set --raft.', 'its command has no option --raft'],
  ['Set ROLLCALL_SERVERS.', 'a node does not know ROLLCALL_SERVERS'],
  ['raise limits.keysMax', 'a node does not know limits.keysMax'],
  ['See docs/operate/backup.md#nowhere.', 'there is no docs/operate/backup.md#nowhere'],
  ['<a href="manual/docs/backup.html">', 'there is no docs/backup.md'],
  ['a [subtree](../backup.md)', 'there is no docs/backup.md'],
])('finds the fault in: %s', (text, fault) => {
  const line = { file: 'packages/cli/src/commands/register/check-options.ts', text }
  expect([
    ...commandFaults(line),
    ...optionFaults(line),
    ...settingFaults(text),
    ...pageFaults(line),
  ]).toEqual([fault])
})
