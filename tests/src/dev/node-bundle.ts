/**
 * Bundles the command and its threads incrementally. A bundle starts much faster than a thousand
 * source files, and works on every supported Node.js.
 *
 * @module
 */

import { mkdir, symlink } from 'node:fs/promises'
import { join } from 'node:path'
import { context, type BuildContext } from 'esbuild'
import { COMMONJS_NAMES, WORKERS } from '../../../scripts/bundle/node-entries.mjs'
import { ROOT } from '../../../scripts/processes/run-step.mjs'

/** What a node expects around its bundle. The manual and the API pages come from the last build. */
const LINKED = ['package.json', 'node_modules', 'dist/ui', 'dist/static']

/** Each `rebuild` of the result writes `dist/main.js` below `folder`, or prints its errors and rejects. */
export async function openNodeBundle(folder: string): Promise<BuildContext> {
  await mkdir(join(folder, 'dist'))
  for (const path of LINKED) await symlink(join(ROOT, path), join(folder, path))
  return await context({
    absWorkingDir: ROOT,
    entryPoints: { main: 'packages/cli/src/main.ts', ...WORKERS },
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
}
