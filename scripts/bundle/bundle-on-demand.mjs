// @ts-check
/**
 * Keeps libraries that a node rarely uses out of its memory. Each becomes a file of its own, which
 * is loaded synchronously when the code first uses one of its exports. The sources import them as
 * usual.
 *
 * @module
 */
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { ROOT } from '../processes/run-step.mjs'

/** The importer requires these inside of a function, so that a file of their own is enough. */
const REQUIRED_LATE = [
  '@fastify/ajv-compiler',
  '@fastify/fast-json-stringify-compiler',
  'light-my-request',
]
/** These are imported at the top of a module, and replaced by a getter for each export. */
const IMPORTED_EARLY = ['@opentelemetry/api', 'mime-types', 're2js', 'yaml']
/** Libraries require these modules of Node.js for features that a node does not use. */
const BUILT_IN = /^(node:)?(cluster|http2|https)$/

const resolver = createRequire(join(ROOT, 'packages/server/package.json'))

/** @param {string} name */
const fileOf = (name) => `lib-${name.replace('@', '').replace('/', '-')}`

/** The entry points of the libraries, to be built as CommonJS into the folder of the bundle. */
export const LIBRARIES = Object.fromEntries(
  [...REQUIRED_LATE, ...IMPORTED_EARLY].map((name) => [fileOf(name), resolver.resolve(name)]),
)

/** @type {import('esbuild').Plugin} */
export const ON_DEMAND = {
  name: 'on-demand',
  setup(build) {
    build.onResolve({ filter: /^[^.]/ }, ({ path, kind, namespace, resolveDir }) => {
      if (namespace === 'on-demand') return { path, external: true }
      if (BUILT_IN.test(path) && kind === 'require-call') return { path, namespace: 'on-demand' }
      if (!(fileOf(path) in LIBRARIES)) return undefined
      // An importer with another version of the library keeps it.
      const own = createRequire(join(resolveDir, 'index.js')).resolve(path)
      if (own !== LIBRARIES[fileOf(path)]) return undefined
      if (REQUIRED_LATE.includes(path)) return { path: `./${fileOf(path)}.cjs`, external: true }
      return { path, namespace: 'on-demand' }
    })
    build.onResolve({ filter: /^\./, namespace: 'on-demand' }, ({ path }) => ({
      path,
      external: true,
    }))
    build.onLoad({ filter: /./, namespace: 'on-demand' }, ({ path }) => {
      const file = BUILT_IN.test(path) ? path : `./${fileOf(path)}.cjs`
      const names = JSON.stringify(Object.keys(/** @type {object} */ (resolver(path))))
      return {
        contents: `
          let library
          for (const name of ${names}) {
            const get = () => (library ??= require('${file}'))[name]
            Object.defineProperty(exports, name, { get, enumerable: true })
          }`,
      }
    })
  },
}
