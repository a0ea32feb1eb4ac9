/**
 * Runs the first example of each client command with and without each of its options. The option
 * must change a request or cause a message. `unused-options.test.ts` covers the options of a node.
 *
 * @module
 */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Seen } from '@rollcall/runtime/testing'
import type { Command, Option } from 'commander'
import { afterAll, expect, test } from 'vitest'
import { commandPath } from '../command-path.ts'
import { firstExample, parseOnly, runnableCommands, withOptions } from '../testing/command-tree.ts'
import { begin } from '../testing/run.ts'
import { refusal, standIn, type Answer } from '../testing/stand-in.ts'

/** Options whose effect does not show in the first requests. Each needs a test of its own. */
const LATER: readonly RegExp[] = [
  // `examples.long.test.ts` checks the output of each command.
  / --json$/,
  // All commands pass these to the same client: `client-options.test.ts`.
  / --(server|timeout|token-file|ca|client-cert|client-key)$/,
  /^(lock|leader|work|register|lease run) --grace$/,
  /^agent --(publish-arguments|config|networks|program-names|dry-run)$/,
  // `export.long.test.ts` checks what they write.
  /^(kv|resource) export --(file|format)$/,
  // They read the keys first: `kv-copy.long.test.ts`.
  /^kv (copy|move) --(overwrite|skip-existing|dry-run)$/,
  /^kv diff --brief$/,
  // It matters only on a terminal: `confirm-removal.test.ts`.
  /^members remove --yes$/,
  /^group get --shards$/,
  // It reads the group first: `group-scale.long.test.ts`.
  /^group scale --(ttl|grace|run-timeout)$/,
  /^search --limit$/,
  // It counts the answer: `holders.long.test.ts`.
  /^(holders|session list) --count$/,
  // It filters the answer: `consumers.long.test.ts`.
  /^kv watchers --all$/,
  // It filters the answer: `access.long.test.ts`.
  /^access tokens --principal$/,
  // It reads the type before the file: `resource-import.long.test.ts`.
  /^resource import --(ns|file|format|encoding|delimiter|sheet|rejects|map|update|key|place|create-namespaces|prune|prune-max|replace|dry-run)$/,
  // It reads the change first: `resource-history.long.test.ts`.
  /^resource undo --yes$/,
  /^lock --wait$/,
  /^kv rollback --(to|if-revision)$/,
  // `sentinel.long.test.ts` and `sentinel-input.test.ts`.
  /^sentinel (get|rules \w+) --(wait|encoding)$/,
  // They concern the machines and the store: `sentinel-fetch.test.ts` and `fetch.long.test.ts`.
  /^sentinel fetch --(store|keep|max-size|single|group|every|backfill|ttl)$/,
  // It needs a terminal: `backup.long.test.ts`.
  /^restore --yes$/,
  // It needs a terminal: `weight.long.test.ts`.
  /^weight --yes$/,
  /^doctor --(ignore|data|config)$/,
  // It needs a server that answers: `probe.long.test.ts`.
  /^doctor --probe$/,
  // `tests/src/security/sign-in.long.test.ts`.
  /^login --(issuer|device|port)$/,
  // `mirror.long.test.ts` and `planner.test.ts`.
  /^mirror --(interval|keep)$/,
  // `mirror-nacos.test.ts`.
  /^mirror --(namespace|group)$/,
  // `mirror-kubernetes.long.test.ts`.
  /^mirror --(export|into)$/,
  // `mirror-status.long.test.ts`.
  /^mirror --ready-file$/,
]

const PRELUDE: readonly (readonly [RegExp, Answer])[] = [
  [/^POST .*\/leases$/, { status: 200, body: { id: 1, ttlMs: 15_000, revision: 1 } }],
  [/^GET .*\/groups\/\w+$/, refusal(404, 'group_not_found')],
  [/^PUT .*\/groups\/\w+$/, { status: 201, body: {} }],
]

const folder = mkdtempSync(join(tmpdir(), 'rollcall-options-'))
afterAll(() => {
  rmSync(folder, { recursive: true })
})

/** The content of each file that an example reads. */
const FILES: Readonly<Record<string, string>> = {
  'txn.json': '{"then":[{"delete":{"key":"a"}}]}',
  'queues.json': '[{"properties":{}}]',
  'flow.json': '[{"count":1}]',
  'keys.json': '[{"key":"a"}]',
  'catalog.ndjson': '{}',
  'other.json': '{"then":[],"resources":[{"properties":{"a":"b"}}]}',
}
for (const [name, text] of Object.entries(FILES)) writeFileSync(join(folder, name), text)

/** A valid value for each placeholder that does not accept any name. */
const VALUES: readonly (readonly [RegExp, string])[] = [
  [/<DURATION>/, '47s'],
  [/<(N|ID|COUNT|LEVELS|NUMBER|PORT|REVISION)>/, '7'],
  [/<KEY=VALUE>/, 'k=v'],
  [/<KIND,…>/, 'flow'],
  [/<URL>/, 'http://127.0.0.1:1'],
  [/<TIME>/, '2h'],
  [/<FILE>/, 'other.json'],
]

function wordsOf({ long = '', flags, required, argChoices, defaultValue }: Option): string[] {
  const choice = argChoices?.findLast((one) => one !== defaultValue)
  const value = choice ?? VALUES.find(([pattern]) => pattern.test(flags))?.[1] ?? 'zz'
  return required ? [long, value] : [long]
}

/** Returns the requests up to the first that is refused, and the messages until then. */
async function effectsOf(words: readonly string[]) {
  const requests: string[] = []
  let refuse = () => {}
  const refused = new Promise<void>((resolve) => {
    refuse = resolve
  })
  let messages: readonly string[] | undefined
  await using registry = await standIn((seen) => {
    if (seen.path === '/readyz') return { status: 200, body: {} }
    if (seen.path.endsWith('/agent-rules')) return { status: 200, body: { rules: [] } }
    if (messages === undefined) requests.push(textOf(seen))
    // A write first asks whether a session holds its key.
    if (seen.path.endsWith('/held-keys')) return { status: 200, body: { keys: [], next: null } }
    // A command that runs a program first gets a lease, and perhaps creates its group.
    const prelude = words.includes('--')
      ? PRELUDE.find(([request]) => request.test(`${seen.method} ${seen.path}`))
      : undefined
    if (prelude) return prelude[1]
    if (words.includes('import') && seen.path.endsWith('/kv')) {
      return { status: 200, body: { entries: [], next: null, revision: 1 } }
    }
    // It first asks whether rules are stored.
    if (words.join(' ').startsWith('sentinel rules set ') && seen.method === 'GET') {
      return { status: 200, body: { rules: [], revision: 1 } }
    }
    // These read the settings before they write them.
    if (/^group (put|set) /.test(words.join(' ')) && seen.method === 'GET') {
      return {
        status: 200,
        body: {
          settings: {
            source: { count: 1 },
            affinity: 'a',
            elastic: { shardsPerMember: 1, min: 1, max: 9 },
          },
          revision: 1,
        },
      }
    }
    messages ??= [...running.err]
    refuse()
    return refusal(403, 'forbidden')
  })
  const paths = words.map(pathOf)
  const env = { ROLLCALL_SERVER: registry.url, XDG_CONFIG_HOME: folder }
  const running = begin(paths, { env, input: '{}' })
  await Promise.race([refused, running.code])
  running.stop()
  running.signal('SIGTERM')
  await running.code
  return { requests, messages: messages ?? running.err }
}

function textOf({ method, path, query, headers, body }: Seen): string {
  const { authorization, 'x-rollcall-min-revision': revision } = headers
  // The agent reports what it finds, in one request or in several.
  if (method === 'PUT' && /\/v1\/instances$|\/infra\.machine\//.test(path)) {
    const [{ env, zone } = query] = (body as { instances?: (typeof query)[] }).instances ?? []
    return JSON.stringify({ authorization, env, zone })
  }
  // A process gives itself a session and a random name.
  const content = path.includes('/instances/this-machine') ? undefined : body
  return JSON.stringify({ method, path, query, authorization, revision, content })
    .replace(/"session":\d+/, '')
    .replaceAll(new RegExp(`(:|%3A)${process.pid}(:|%3A)\\w+`, 'g'), '')
}

/** Returns the first round of a mirror. Its examples name a registry, so this starts its own. */
async function roundOf(options: readonly string[]) {
  const requests = new Set<string>()
  let readings = 0
  const eureka = (app: string) =>
    standIn(({ method, path, headers, body }): Answer => {
      if (path === '/eureka/apps' && (readings += 1) > 2) running.stop()
      // The report of its status may come before or after the stop.
      if (path.includes('infra.mirror')) return { status: 200 }
      const { leaseInfo, metadata } =
        (body as { instance?: Record<string, unknown> } | undefined)?.instance ?? {}
      const seen = [app, method, path, headers.authorization, leaseInfo, metadata]
      if (readings <= 2) requests.add(JSON.stringify(seen))
      const application = [{ instance: [{ app, instanceId: 'i', status: 'UP' }] }]
      return { status: 200, body: { applications: { application } } }
    })
  await using own = await eureka('A')
  await using other = await eureka('ZZ')
  const words = ['mirror', 'eureka', other.url, '--interval', '100ms', ...options]
  const running = begin(words.map(pathOf), { env: { ROLLCALL_SERVER: own.url } })
  const { warnings } = parseOnly(words)
  return { code: await running.code, requests: [...requests].sort(), warnings }
}

function pathOf(word: string): string {
  return word in FILES || word === 'sentinel-metrics' ? join(folder, word) : word
}

const commands = runnableCommands()
  .filter(({ options }) => options.some(({ long }) => long === '--server'))
  .map((command): [string, Command] => [commandPath(command), command])

// `logout` sends no request to the registry.
test.each(commands.filter(([path]) => path !== 'mirror' && path !== 'logout'))(
  'no option of "%s" is silently ignored',
  async (path, command) => {
    const example = firstExample(command)
    const plain = await effectsOf(example)
    expect(plain.requests).not.toEqual([])
    expect(await effectsOf(example), 'two runs must not differ by themselves').toEqual(plain)

    for (const option of command.options) {
      const [flag = '', ...value] = wordsOf(option)
      if (LATER.some((pattern) => pattern.test(`${path} ${flag}`))) continue
      const at = example.indexOf(flag)
      const without = example.filter(
        (_, index) => at === -1 || index < at || index > at + value.length,
      )
      const words =
        at !== -1 && value.length === 0 ? without : withOptions(without, [flag, ...value])
      const { warnings } = parseOnly(words)

      const effects = await effectsOf(words)

      expect.soft(effects, `${flag} changes nothing`).not.toEqual(plain)
      if (warnings.length > 0) {
        expect.soft(effects.requests, `${flag} has an effect, but warns`).toEqual(plain.requests)
      }
    }
  },
)

test('no option of "mirror" is silently ignored', async () => {
  const options = (new Map(commands).get('mirror')?.options ?? [])
    .map(wordsOf)
    .filter(([flag]) => !LATER.some((pattern) => pattern.test(`mirror ${flag}`)))
  const [plain, again, ...rounds] = await Promise.all([[], [], ...options].map(roundOf))

  expect(plain?.requests.filter((request) => request.includes('POST'))).toHaveLength(2)
  expect(again, 'two runs must not differ by themselves').toEqual(plain)
  expect(rounds).not.toEqual([])
  for (const [at, round] of rounds.entries()) {
    expect.soft(round, `${options[at]?.[0]} changes nothing`).not.toEqual(plain)
  }
})
