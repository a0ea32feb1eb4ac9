/**
 * A program that contains the SDK in its own bundle runs without `node_modules`.
 *
 * @module
 */

import { execFile } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { Child, ROOT, temporaryFolder } from '@rollcall/runtime/testing'
import { build } from 'esbuild'
import { rollup } from 'rollup'
import { expect, test } from 'vitest'
import { COMMAND } from '../support/run-cli.ts'

const PROGRAM = `
import { connect } from ${JSON.stringify(join(ROOT, 'dist/index.js'))}
const registry = connect(process.argv[2])
registry.register('web', { address: 'http://10.0.0.5:80' }).then(async () => {
  console.log((await registry.service('web').pick()).address)
  await registry.close()
})`

/** Many programs add this for their CommonJS libraries. */
const OWN_REQUIRE = `import { createRequire } from 'node:module'
const require = createRequire(import.meta.url);`

test('esbuild and Rollup bundle a program as CommonJS and as a module', async () => {
  await using folder = await temporaryFolder()
  const at = (name: string) => join(folder.path, name)
  const input = at('program.js')
  writeFileSync(input, PROGRAM)
  const options = { entryPoints: [input], bundle: true, platform: 'node' as const }
  const builds = [
    await build({ ...options, outfile: at('esbuild.cjs') }),
    await build({ ...options, outfile: at('esbuild.mjs'), format: 'esm', minify: true }),
    await build({
      ...options,
      outfile: at('banner.mjs'),
      format: 'esm',
      banner: { js: OWN_REQUIRE },
    }),
  ]
  expect(builds.flatMap(({ warnings }) => warnings)).toEqual([])
  await using rolled = await rollup({ input, external: /^node:/ })
  await rolled.write({ file: at('rollup.cjs'), format: 'cjs' })
  await rolled.write({ file: at('rollup.mjs'), format: 'es' })

  await using node = new Child({
    args: [COMMAND, 'server', '--http', '127.0.0.1:0', '--data', at('data')],
  })
  const url = await node.line('its address', (line) => /listening on (\S+)/.exec(line)?.[1])
  for (const name of ['esbuild.cjs', 'esbuild.mjs', 'banner.mjs', 'rollup.cjs', 'rollup.mjs']) {
    const { stdout } = await promisify(execFile)(process.execPath, [at(name), url])
    expect({ name, stdout }).toEqual({ name, stdout: 'http://10.0.0.5:80\n' })
  }
})
