// @ts-check
/**
 * What every bundle of a node needs, both in the package and for `npm run dev`.
 *
 * @module
 */

/** The entries of threads. */
export const WORKERS = {
  'access-worker': 'packages/server/src/node/access/access-worker.ts',
  'grpc-worker': 'packages/server/src/fronts/nacos/grpc/thread/grpc-worker.ts',
  'syntax-worker': 'packages/server/src/node/syntax/syntax-worker.ts',
}

/** CommonJS packages in an ES module still look for these names. */
export const COMMONJS_NAMES = `
import { createRequire as createRequireOfBundle } from 'node:module'
import { dirname as dirnameOfBundle } from 'node:path'
import { fileURLToPath as pathOfBundle } from 'node:url'
const require = createRequireOfBundle(import.meta.url)
const __filename = pathOfBundle(import.meta.url)
const __dirname = dirnameOfBundle(__filename)
`.trim()
