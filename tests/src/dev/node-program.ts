/**
 * Prepares the source of the command for a start. Node.js 22.18 and later run TypeScript, which is
 * the quickest way. For older versions, an incremental bundle starts much faster than a loader does.
 *
 * @module
 */

import { mkdir, symlink } from 'node:fs/promises'
import { join } from 'node:path'
import { context } from 'esbuild'
import { WORKERS } from '../../../scripts/bundle/node-entries.mjs'
import { ROOT } from '../../../scripts/processes/run-step.mjs'

export interface NodeProgram {
  /** What follows the options of Node.js on its command line, before the words of the command. */
  readonly args: readonly string[]
  /** Takes in the edits of the source. Prints their errors and rejects if the program cannot start. */
  readonly update: () => Promise<unknown>
}

const MAIN = 'packages/cli/src/main.ts'
/** What a node expects around its bundle. The manual and the API pages come from the last build. */
const LINKED = ['package.json', 'node_modules', 'dist/ui', 'dist/static']

/** CommonJS packages in an ES module still look for these names. */
const COMMONJS_NAMES = `
import { createRequire as createRequireOfBundle } from 'node:module'
import { dirname as dirnameOfBundle } from 'node:path'
import { fileURLToPath as pathOfBundle } from 'node:url'
const require = createRequireOfBundle(import.meta.url)
const __filename = pathOfBundle(import.meta.url)
const __dirname = dirnameOfBundle(__filename)
`.trim()

/** `folder` takes the temporary files. */
export async function openNodeProgram(folder: string): Promise<NodeProgram> {
  if (!Reflect.get(process.features, 'typescript')) return await openBundle(folder)
  return { args: ['--conditions=rollcall-source', MAIN], update: () => Promise.resolve() }
}

async function openBundle(folder: string): Promise<NodeProgram> {
  await mkdir(join(folder, 'dist'))
  for (const path of LINKED) await symlink(join(ROOT, path), join(folder, path))
  const bundle = await context({
    absWorkingDir: ROOT,
    entryPoints: { main: MAIN, ...WORKERS },
    outdir: join(folder, 'dist'),
    bundle: true,
    splitting: true,
    format: 'esm',
    platform: 'node',
    target: 'node20',
    conditions: ['rollcall-source'],
    external: ['lmdb'],
    banner: { js: COMMONJS_NAMES },
    sourcemap: 'linked',
    sourcesContent: false,
  })
  return {
    args: [join(folder, 'dist/main.js')],
    update: () => bundle.rebuild(),
  }
}
