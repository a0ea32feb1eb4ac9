// @ts-check
/**
 * Builds the files that a node serves at `/ui/`: the dashboard, and the manual as HTML.
 *
 * @module
 */
import { basename, dirname, join, relative } from 'node:path'
import { build, defaultClientConditions } from 'vite'
import { writeManual } from '../manual/write-manual.mjs'
import { ROOT } from '../processes/run-step.mjs'

/** Its file is copied, so it is not among the modules. */
const FONT = 'node_modules/@fontsource-variable/inter/'

/**
 * The settings that the build shares with `npm run dev`.
 *
 * @type {import('vite').InlineConfig}
 */
export const DASHBOARD = {
  configFile: false,
  root: join(ROOT, 'packages/dashboard'),
  logLevel: 'warn',
  resolve: {
    conditions: ['rollcall-source', ...defaultClientConditions],
    // Preact runs code that is written for React, at a sixth of its size.
    alias: { 'react-dom': 'preact/compat', react: 'preact/compat' },
  },
}

const WORKER = "new URL('./worker.ts', import.meta.url)"

/**
 * Vite bundles a worker apart, with a second copy of the SDK. As a chunk, it shares the SDK with
 * the page.
 *
 * @type {import('vite').Plugin}
 */
const workerAsChunk = {
  name: 'worker-as-chunk',
  enforce: 'pre',
  transform(code, id) {
    if (!code.includes(WORKER)) return undefined
    const name = `${basename(dirname(id))}-worker`
    const chunk = this.emitFile({ type: 'chunk', id: join(dirname(id), 'worker.ts'), name })
    return withSameLines(code.replace(WORKER, `import.meta.ROLLUP_FILE_URL_${chunk}`))
  },
}

/**
 * The pages import constants from files that also declare schemas. The bundler keeps each call that
 * builds one, and with it the library, unless it knows that the call has no effect.
 *
 * @type {import('vite').Plugin}
 */
const withoutUnusedSchemas = {
  name: 'without-unused-schemas',
  transform(code, id) {
    if (!id.includes('/packages/protocol/src/') || !/typebox|\/schemas\.ts/.test(code))
      return undefined
    const values = this.parse(code)
      .body.map((node) => (node.type === 'ExportNamedDeclaration' ? node.declaration : node))
      .flatMap((node) => (node?.type === 'VariableDeclaration' ? node.declarations : []))
      .flatMap(({ init }) => init ?? [])
    const pure = values.reduceRight(
      (text, { start, end }) =>
        `${text.slice(0, start)}/* @__PURE__ */ (() => (${text.slice(start, end)}))()${text.slice(end)}`,
      code,
    )
    return withSameLines(pure)
  },
}

/**
 * Returns the result of a transform that moves no code to another line, and so keeps the source map.
 *
 * @param {string} code
 */
function withSameLines(code) {
  return { code, map: null }
}

/**
 * Returns the bundled files, relative to the root.
 *
 * @param {string} outDir
 */
export async function bundleDashboard(outDir) {
  // The test runner sets another value, with which libraries would include their checks for development.
  process.env['NODE_ENV'] = 'production'
  const files = [FONT]
  /** @type {import('vite').Plugin} */
  const listFiles = {
    name: 'list-files',
    renderChunk(_code, { moduleIds }) {
      files.push(...moduleIds.map((id) => relative(ROOT, id)))
    },
  }
  await build({
    ...DASHBOARD,
    base: './',
    plugins: [workerAsChunk, withoutUnusedSchemas, listFiles],
    // The content security policy allows no inlined files.
    build: {
      outDir,
      emptyOutDir: true,
      assetsInlineLimit: 0,
      reportCompressedSize: false,
      modulePreload: { polyfill: false },
      sourcemap: 'hidden',
      rolldownOptions: { output: { sourcemapExcludeSources: true } },
    },
  })
  return [...files, ...(await writeManual(outDir))]
}
