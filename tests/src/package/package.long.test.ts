/**
 * The package as users install it: from an archive or from git, in an empty folder.
 *
 * @module
 */

import { execFile } from 'node:child_process'
import { readdir, realpath, writeFile } from 'node:fs/promises'
import { hostname } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import type { Instance } from '@rollcall/protocol'
import { Child, freePort, ROOT, temporaryFolder, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { archiveIn } from '../support/archive.ts'
import { call, callJson, instanceUrl } from '../support/http.ts'
import { descendantsOf, runs } from '../support/processes.ts'

const run = promisify(execFile)

/** An installation from git installs all packages and builds, while other tests share the cores. */
const INSTALL_TIMEOUT_MS = 15 * 60_000

const THREE_LINES = `const registry = connect()
await registry.register('orders', { port: 8080 })
const { address } = await registry.service('billing').pick()
`

test.each(['archive', 'git'])(
  'runs the main job and the SDK when installed from %s',
  async (from) => {
    await using folder = await temporaryFolder()
    const cwd = folder.path
    await install(cwd, from === 'git' ? `git+file://${ROOT}` : await archiveIn(cwd))
    const shipped = join(cwd, 'node_modules/rollcall/deploy')
    expect(await readdir(shipped, { recursive: true })).toEqual(
      await readdir(join(ROOT, 'deploy'), { recursive: true }),
    )

    await using npx = new Child({
      args: [
        await pathOf('npx'),
        'rollcall',
        'start',
        '--http',
        '127.0.0.1:0',
        '--data',
        join(cwd, 'data'),
      ],
      cwd,
    })
    const ready = (line: string) => /^server: ready at (\S+) /.exec(line)?.[1]
    const url = await npx.line('that the server is ready', ready)
    const machine = instanceUrl(url, 'infra.machine', hostname())
    await until(
      'this machine is registered',
      async () => (await call(machine)).status === 200 || undefined,
    )

    const billing = { method: 'PUT', body: { addresses: ['http://10.0.0.5:80'] } }
    await callJson(instanceUrl(url, 'billing', 'b-1'), billing)
    const port = String(await freePort())
    const script = `import { connect } from 'rollcall'\n${THREE_LINES.replace('8080', port)}console.log(address)\n`
    await writeFile(join(cwd, 'service.js'), script)
    await using service = new Child({ args: ['service.js'], cwd, env: { ROLLCALL_SERVER: url } })
    const address = await service.line('the address', (line) => line)
    expect(address).toBe('http://10.0.0.5:80')
    const orders = instanceUrl(url, 'orders', `${hostname()}:${port}`)
    expect((await callJson<Instance>(orders)).addresses).toEqual([
      expect.stringMatching(`^http:.+:${port}$`),
    ])
    expect(await service.stop('SIGTERM')).toMatchObject({ signal: 'SIGTERM' })
    expect((await call(orders)).status).toBe(404)

    const started = descendantsOf(npx.pid)
    expect(started).not.toEqual([])
    await npx.stop('SIGTERM')
    await until('npx has left nothing behind', () => !started.some(runs) || undefined)
  },
  INSTALL_TIMEOUT_MS,
)

test('has types for each kind of module resolution, and can be required', async () => {
  await using folder = await temporaryFolder()
  const cwd = folder.path
  await install(cwd, await archiveIn(cwd))
  // Jest cannot require an ES module either.
  for (const flags of [[], ['--no-experimental-require-module']]) {
    const args = [...flags, '-p', 'typeof require("rollcall").connect']
    expect((await run(process.execPath, args, { cwd })).stdout).toBe('function\n')
  }

  await writeFile(
    join(cwd, 'service.ts'),
    `import { connect } from 'rollcall'\n${THREE_LINES}address.length\n`,
  )
  await writeFile(
    join(cwd, 'page.ts'),
    `import { connect } from 'rollcall/browser'\nconnect().service('billing').on('change', ([first]) => first?.id)\n`,
  )
  await writeFile(
    join(cwd, 'nest.cts'),
    `import { connect } from 'rollcall'\nimport { hasCode } from 'rollcall/browser'\nhasCode(connect(), 'internal')\n`,
  )
  const compiler = join(ROOT, 'node_modules/typescript/bin/tsc')
  const options = ['--strict', '--noEmit', '--skipDefaultLibCheck', '--target', 'es2021']
  const resolutions = [
    '--module node16 service.ts page.ts nest.cts',
    '--module esnext --moduleResolution bundler service.ts page.ts',
    '--module commonjs --moduleResolution node10 --ignoreDeprecations 6.0 nest.cts',
  ]
  for (const how of resolutions) {
    await run(process.execPath, [compiler, ...options, ...how.split(' ')], { cwd }).catch(
      (error: { stdout: string }) => expect.fail(`${how}: ${error.stdout}`),
    )
  }
})

async function install(folder: string, source: string): Promise<void> {
  await writeFile(join(folder, 'package.json'), '{ "type": "module" }')
  const options = ['--engine-strict', '--no-audit', '--no-fund', '--prefer-offline']
  // The checkout may belong to another user, as in a container.
  const git = { GIT_CONFIG_COUNT: '1', GIT_CONFIG_KEY_0: 'safe.directory', GIT_CONFIG_VALUE_0: '*' }
  await run('npm', ['install', ...options, source], {
    cwd: folder,
    env: { ...process.env, ...git },
  })
}

async function pathOf(command: string): Promise<string> {
  const { stdout } = await run('sh', ['-c', `command -v ${command}`])
  return await realpath(stdout.trim())
}
