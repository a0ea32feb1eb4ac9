// @ts-check
/**
 * Builds the files that a node serves at `/ui/`: the dashboard, and the manual as HTML.
 *
 * @module
 */
import { cpSync, mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { Marked } from 'marked'
import { build, defaultClientConditions } from 'vite'
import { ROOT } from './run-step.mjs'

/** Its file is copied, so it is not among the modules. */
const FONT = 'node_modules/@fontsource-variable/inter/'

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
    const chunk = this.emitFile({ type: 'chunk', id: join(dirname(id), 'worker.ts') })
    return code.replace(WORKER, `import.meta.ROLLUP_FILE_URL_${chunk}`)
  },
}

/**
 * Returns the bundled files, relative to the root.
 *
 * @param {string} outDir
 * @param {readonly string[]} manual The files of the manual, relative to the root.
 */
export async function bundleDashboard(outDir, manual) {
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
    configFile: false,
    root: join(ROOT, 'packages/dashboard'),
    base: './',
    logLevel: 'warn',
    plugins: [workerAsChunk, listFiles],
    resolve: {
      conditions: ['rollcall-source', ...defaultClientConditions],
      // Preact runs code that is written for React, at a sixth of its size.
      alias: { 'react-dom': 'preact/compat', react: 'preact/compat' },
    },
    // The content security policy allows no inlined files.
    build: {
      outDir,
      emptyOutDir: true,
      assetsInlineLimit: 0,
      reportCompressedSize: false,
      modulePreload: { polyfill: false },
    },
  })
  for (const file of manual) writePage(file, outDir, manual)
  return files
}

/**
 * @param {string} file
 * @param {string} outDir
 * @param {readonly string[]} manual
 */
function writePage(file, outDir, manual) {
  const target = join(outDir, 'manual', file.replace(/\.md$/, '.html'))
  mkdirSync(dirname(target), { recursive: true })
  if (!file.endsWith('.md')) {
    cpSync(join(ROOT, file), target)
    return
  }
  const ui = relative(dirname(target), outDir).replaceAll('\\', '/')
  const style = readdirSync(join(outDir, 'assets')).find((name) => name.endsWith('.css'))
  const text = readFileSync(join(ROOT, file), 'utf8')
  const html = render(text, (path) => manual.includes(join(dirname(file), path)))
  writeFileSync(
    target,
    `<!doctype html><html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">
<title>${/^# (.*)/m.exec(text)?.[1] ?? 'Manual'} · Rollcall</title>
<link rel="icon" href="${ui}/icon.svg"><link rel="stylesheet" href="${ui}/assets/${style}">
<main class="manual"><p><a href="${ui}/">Dashboard</a> / <a href="${ui}/manual/README.html">Manual</a></p>${html}</main></html>`,
  )
}

/**
 * Gives headings the anchors that they have in a repository. Links to source files become text.
 *
 * @param {string} markdown
 * @param {(path: string) => boolean} isPage
 */
function render(markdown, isPage) {
  return new Marked({
    renderer: {
      heading({ tokens, depth, text }) {
        const id = text
          .toLowerCase()
          .replaceAll(/[^\w -]/g, '')
          .replaceAll(' ', '-')
        return `<h${depth} id="${id}">${this.parser.parseInline(tokens)}</h${depth}>`
      },
      link({ href, tokens }) {
        if (/^(https?:|#)/.test(href)) return false
        const text = this.parser.parseInline(tokens)
        return isPage(href.replace(/#.*/, ''))
          ? `<a href="${href.replace('.md', '.html')}">${text}</a>`
          : text
      },
    },
  }).parse(markdown, { async: false })
}
