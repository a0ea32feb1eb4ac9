// @ts-check
/**
 * Bundles the command, the SDK and the dashboard into `dist/`, the content of the package `rollcall`.
 *
 * Users install only this package and its native dependencies. A bundle also starts in less than
 * half of the time, since Node.js opens a few files instead of a thousand.
 *
 * @module
 */
import {
  appendFileSync,
  cpSync,
  existsSync,
  readdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { basename, join } from 'node:path'
import { writeArchive } from './bundle/archive.mjs'
import { LIBRARIES, ON_DEMAND } from './bundle/bundle-on-demand.mjs'
import { CHUNK_BANNER, LOADERS, SHARED_LOADER, redirectImports } from './bundle/chunk-loading.mjs'
import { SEPARATOR, licensesOf } from './bundle/licenses.mjs'
import { WORKERS } from './bundle/node-entries.mjs'
import { publish } from './bundle/publish.mjs'
import { manualFiles } from './manual/write-manual.mjs'
import { ROOT } from './processes/run-step.mjs'
import { lockSetup } from './processes/setup-lock.mjs'
import { SWAGGER_FILES, SWAGGER_LICENSES, swaggerLicenses } from './bundle/swagger-licenses.mjs'

const DIST = join(ROOT, 'dist')
/** The unfinished build. It is beside `dist/`, since source maps contain relative paths. */
const OUT = join(ROOT, 'dist.next')
/** The modules of the SDK, by their name in `dist/`. */
const SDKS = { index: 'index', browser: 'browser/index' }
/** Published last, so that the next run repeats an interrupted one. */
const LICENSES = 'third-party-licenses.txt'

const PACKAGE_FOLDER = /^.*node_modules\/(?:@[^/]+\/)?[^/]+\//

/**
 * The libraries of the SDK and of threads require only built-in modules. They cannot use
 * `createRequire`, since `import.meta` has no path in a program that has been bundled as CommonJS, or
 * in a thread that starts from the archive.
 */
const REQUIRE_BUILT_IN = 'const require = (name) => globalThis.process.getBuiltinModule(name)'

/** Node.js 20 adds these symbols to its own realm only, and Jest runs tests in another one. */
const DISPOSE_SYMBOLS = `
Symbol.dispose ??= Symbol.for('nodejs.dispose');
Symbol.asyncDispose ??= Symbol.for('nodejs.asyncDispose');
`.trim()

/** V8 keeps the source in memory. Names and short lines keep stack traces readable. */
const COMPACT = { minifyWhitespace: true, lineLimit: 200 }

/**
 * For loaders that cannot require an ES module, such as Jest.
 *
 * @satisfies {import('esbuild').BuildOptions}
 */
const AS_COMMONJS = {
  format: 'cjs',
  outExtension: { '.js': '.cjs' },
  banner: { js: `'use strict';\n${DISPOSE_SYMBOLS}` },
}

/**
 * Replaces the entry point of undici. The SDK needs only `Agent` and its connector, and each command
 * would otherwise load fetch, WebSocket, caches and mocks too.
 *
 * @type {import('esbuild').Plugin}
 */
const ONLY_AGENT = {
  name: 'only-agent',
  setup(build) {
    build.onLoad({ filter: /node_modules[/\\]undici[/\\]index\.js$/ }, () => ({
      contents: `
        import Agent from './lib/dispatcher/agent.js'
        import request from './lib/api/api-request.js'
        Agent.prototype.request = request
        export { default as buildConnector } from './lib/core/connect.js'
        export { Agent }`,
    }))
  },
}

process.on('exit', lockSetup())
if (!isUpToDate()) await bundle()

async function bundle() {
  const { build } = await import('esbuild')
  rmSync(OUT, { recursive: true, force: true })
  /** @satisfies {import('esbuild').BuildOptions} */
  const options = {
    absWorkingDir: ROOT,
    outdir: OUT,
    bundle: true,
    format: 'esm',
    // The packages find each other's sources, so that only the types have to be compiled before.
    conditions: ['rollcall-source'],
    metafile: true,
    // No file links to its map, so that only `StackMapper` and `npm run stack` read the maps.
    sourcemap: 'external',
    sourcesContent: false,
    logLevel: 'warning',
  }
  /** @satisfies {import('esbuild').BuildOptions} */
  const node = {
    ...options,
    platform: 'node',
    target: 'node20',
    external: ['lmdb'],
    plugins: [ONLY_AGENT],
  }
  /** @satisfies {import('esbuild').BuildOptions} */
  const browser = {
    ...options,
    entryPoints: { browser: `packages/client/src/${SDKS.browser}.ts` },
    platform: 'browser',
    target: 'es2022',
    minify: true,
  }
  // Alone, because it would otherwise load everything that the command shares with the server.
  const sdk = {
    ...node,
    banner: { js: `${REQUIRE_BUILT_IN};\n${DISPOSE_SYMBOLS}` },
    entryPoints: { index: `packages/client/src/${SDKS.index}.ts` },
  }
  const builds = await Promise.all([
    build({
      ...node,
      ...COMPACT,
      entryPoints: { main: 'packages/cli/src/main.ts' },
      splitting: true,
      banner: { js: CHUNK_BANNER },
      plugins: [ONLY_AGENT, SHARED_LOADER, ON_DEMAND],
    }),
    build({ ...node, ...AS_COMMONJS, banner: {}, entryPoints: LIBRARIES }),
    build({ ...node, ...COMPACT, entryPoints: WORKERS, banner: { js: `${REQUIRE_BUILT_IN};` } }),
    build({ ...node, entryPoints: LOADERS }),
    ...[sdk, browser].flatMap((each) => [build(each), build({ ...each, ...AS_COMMONJS })]),
  ])
  redirectImports(ROOT, builds[0].metafile)
  nameSources(builds[0].metafile)
  await bundleTypes()
  // The pages of the API description: see `fronts/openapi/pages.ts`.
  cpSync(join(ROOT, SWAGGER_FILES), join(OUT, 'static'), {
    recursive: true,
    // The same script again, in parts.
    filter: (path) => basename(path) !== 'swagger-ui.js',
  })
  const files = builds.flatMap(({ metafile }) => Object.keys(metafile.inputs))
  const { bundleDashboard } = await import('./bundle/bundle-dashboard.mjs')
  files.push(...(await bundleDashboard(join(OUT, 'ui'))))
  writeFileSync(
    join(OUT, LICENSES),
    [...licensesOf(ROOT, files), swaggerLicenses()].join(SEPARATOR),
  )
  writeArchive(OUT)
  publish(OUT, DIST, LICENSES)
}

/**
 * Lists the bundled packages at the end of each file, in place of the comments that esbuild omits
 * together with the indentation.
 *
 * @param {import('esbuild').Metafile} metafile
 */
function nameSources({ outputs }) {
  for (const [file, { inputs }] of Object.entries(outputs)) {
    const folders = Object.keys(inputs).flatMap((path) => PACKAGE_FOLDER.exec(path) ?? [])
    const lines = [...new Set(folders)].map((folder) => `// ${folder}\n`)
    appendFileSync(join(ROOT, file), lines.join(''))
  }
}

/** One file without imports for each SDK, so that it works with every setting of `moduleResolution`. */
async function bundleTypes() {
  const [{ rollup }, { dts }] = await Promise.all([import('rollup'), import('rollup-plugin-dts')])
  const { plainTypes } = await import('./bundle/plain-types.mjs')
  const protocol = join(OUT, 'protocol.d.ts')
  writeFileSync(protocol, plainTypes(join(ROOT, 'packages/protocol/dist/index.d.ts')))
  for (const [name, sdk] of Object.entries(SDKS)) {
    const types = await rollup({
      input: join(ROOT, `packages/client/dist/${sdk}.d.ts`),
      external: /^node:/,
      plugins: [
        { name: 'protocol', resolveId: (id) => (id === '@rollcall/protocol' ? protocol : null) },
        dts({ tsconfig: join(ROOT, 'tsconfig.base.json'), includeExternal: ['@rollcall/runtime'] }),
      ],
      onwarn: ({ message }) => {
        throw new Error(message)
      },
    })
    const banner = ['es2022.error', 'esnext.disposable']
      .map((lib) => `/// <reference lib="${lib}" />`)
      .join('\n')
    for (const end of ['d.ts', 'd.cts'])
      await types.write({ file: join(OUT, `${name}.${end}`), banner })
  }
  rmSync(protocol)
}

/** Whether the bundle is newer than all that it was made from. */
function isUpToDate() {
  if (!existsSync(join(DIST, LICENSES))) return false
  const sources = [
    'package-lock.json',
    'scripts/bundle.mjs',
    ...filesIn('scripts/bundle', /\.mjs$/),
    SWAGGER_LICENSES,
    'packages/dashboard/index.html',
    ...filesIn('scripts/manual', /\.(mjs|json)$/),
    ...manualFiles(),
    ...readdirSync(join(ROOT, 'packages')).flatMap((name) =>
      filesIn(`packages/${name}/src`, /(?<!\.test)\.(tsx?|css)$/),
    ),
  ]
  const builtMs = statSync(join(DIST, LICENSES)).mtimeMs
  return sources.every((path) => statSync(join(ROOT, path)).mtimeMs <= builtMs)
}

/**
 * @param {string} folder
 * @param {RegExp} pattern
 */
function filesIn(folder, pattern) {
  return readdirSync(join(ROOT, folder), { encoding: 'utf8', recursive: true })
    .filter((path) => pattern.test(path))
    .map((path) => join(folder, path))
}
