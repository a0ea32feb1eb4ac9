/** Each rule of `npm run imports` reports a planted violation. */

import { mkdirSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join, relative } from 'node:path'
import { Child, ROOT, temporaryFolder } from '@rollcall/runtime/testing'
import type { IConfiguration, ICruiseResult } from 'dependency-cruiser'
import { expect, test } from 'vitest'

const CONFIG = join(ROOT, '.dependency-cruiser.cjs')
const CRUISER = join(ROOT, 'node_modules/dependency-cruiser/bin/dependency-cruise.mjs')
const server = (path: string) => `packages/server/src/${path}`
const NODE = server('node/node.ts')
const PACKAGES =
  'protocol runtime checks sentinel client inventory dashboard agent mirror fetcher cli'
const FOLDERS =
  'instances catalog engines bridges security config telemetry operations consul fronts http'

/** The rule, the folder of the importing file, and the file or library that it imports. */
const VIOLATIONS = [
  ...PACKAGES.split(' ').map((name) => [`${name}-imports`, `packages/${name}/src`, NODE]),
  ...FOLDERS.split(' ').map((name) => [`${name}-imports`, server(name), NODE]),
  ['definitions-imports', server('catalog/definitions'), NODE],
  ['no-sibling-fronts', server('fronts/dns'), server('fronts/ui/index.ts')],
  ['connections-know-no-plane', server('http'), server('instances/index.ts')],
  ['no-sibling-engines', server('engines/lmdb'), server('engines/etcd/index.ts')],
  ['consul-in-two-fronts', server('fronts/ui'), server('consul/index.ts')],
  ['consul-by-its-index', server('node'), server('consul/ids.ts')],
  ['planes-by-their-index', server('node'), server('instances/plane.ts')],
  ['planes-take-their-metrics', server('catalog'), server('telemetry/index.ts')],
  ['sdk-without-schemas', 'packages/client/src', 'packages/protocol/src/api/index.ts'],
  ['programs-on-demand', 'packages/cli/src', 'packages/agent/src/index.ts'],
  ['testing-only-in-tests', server('node'), server('testing/index.ts')],
  ['scripts-are-the-base', 'scripts', 'bench/main.ts'],
  ['bench-needs-no-tests', 'bench', 'tests/main.ts'],
  ['no-cycles', 'tests', 'tests/no-cycles.ts'],
  ['no-unresolved', 'tests', 'missing-library'],
  ['no-undeclared', server('node'), 'library-in-dist'],
] as [string, string, string][]

test('each import rule can fail', async () => {
  await using root = await temporaryFolder()
  const write = (path: string, text = '') => {
    mkdirSync(dirname(join(root.path, path)), { recursive: true })
    writeFileSync(join(root.path, path), text)
  }
  for (const file of ['package.json', 'tsconfig.json']) write(file, '{}')
  write('node_modules/library-in-dist/package.json', '{"main":"dist/index.js"}')
  write('node_modules/library-in-dist/dist/index.js')
  for (const [rule, folder, target] of VIOLATIONS) {
    const isFile = target.endsWith('.ts')
    if (isFile) write(target)
    write(`${folder}/${rule}.ts`, `import '${isFile ? `./${relative(folder, target)}` : target}'`)
  }

  const folders = ['packages', 'bench', 'tests', 'scripts']
  const args = [CRUISER, '--config', CONFIG, '--output-type', 'json', ...folders]
  await using cruiser = new Child({ args, cwd: root.path })
  await cruiser.waitForEnd()

  const { violations } = (JSON.parse(cruiser.stdout.join('\n')) as ICruiseResult).summary
  const planted = violations.filter(({ from, rule }) => from.endsWith(`/${rule.name}.ts`))
  const { forbidden = [] } = createRequire(import.meta.url)(CONFIG) as IConfiguration
  expect(new Set(planted.map(({ rule }) => rule.name))).toEqual(
    new Set(forbidden.map(({ name }) => name)),
  )
})
