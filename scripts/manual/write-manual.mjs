// @ts-check
/**
 * Writes the manual as HTML, for a node to serve at `/ui/manual/` or as a static site.
 *
 * @module
 */
import { cpSync, mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs'
import { dirname, join, posix } from 'node:path'
import { ROOT } from '../processes/run-step.mjs'
import { asHtml, INDEX, partsIn, render } from './markdown.mjs'
import { FOLLOW_SCRIPT, oldPages } from './old-places.mjs'
import { bodyOf, documentOf, forwarding, SCRIPTS } from './page.mjs'
import { searchEntries } from './search-entries.mjs'

/** Returns the sources of the manual, relative to the root. */
export function manualFiles() {
  const files = readdirSync(join(ROOT, 'docs'), { encoding: 'utf8', recursive: true })
    .filter((path) => /\.\w+$/.test(path))
    .map((path) => `docs/${path.replaceAll('\\', '/')}`)
  return ['README.md', 'CHANGELOG.md', ...files]
}

export function renderedPages() {
  const files = manualFiles()
  return files
    .filter((file) => file.endsWith('.md'))
    .map((file) => {
      const text = read(file)
      const title = /^# (.*)/m.exec(text)?.[1]?.replaceAll('`', '') ?? 'Manual'
      const content = render(text, (path) => files.includes(posix.join(file, '..', path)))
      return { file, title, content }
    })
}

/**
 * Writes the manual into the built dashboard, whose style sheet it uses. Returns the sources of its
 * script, relative to the root.
 *
 * @param {string} uiDir
 */
export function writeManual(uiDir) {
  const style = `../assets/${styleIn(uiDir)}`
  return writePages(join(uiDir, 'manual'), { icon: '../icon.svg', style, dashboard: '..' })
}

/**
 * Writes the manual as a site that needs no other files.
 *
 * @param {string} uiDir Has the built dashboard.
 * @param {string} siteDir
 */
export async function writeSite(uiDir, siteDir) {
  const surroundings = { icon: 'icon.svg', style: `assets/${styleIn(uiDir)}` }
  const fonts = readdirSync(join(uiDir, 'assets')).filter((name) => name.endsWith('.woff2'))
  for (const path of [...Object.values(surroundings), ...fonts.map((name) => `assets/${name}`)])
    cpSync(join(uiDir, path), join(siteDir, path))
  // The font and the libraries of the search require their licences.
  cpSync(join(uiDir, '../third-party-licenses.txt'), join(siteDir, 'third-party-licenses.txt'))
  await writePages(siteDir, surroundings)
  cpSync(join(siteDir, 'README.html'), join(siteDir, 'index.html'))
}

/**
 * @param {string} folder
 * @param {import('./page.mjs').Surroundings} surroundings
 */
async function writePages(folder, surroundings) {
  /** @type {(file: string, content: string) => void} */
  const write = (file, content) => {
    const path = join(folder, asHtml(file))
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, content)
  }
  for (const file of manualFiles().filter((path) => !path.endsWith('.md')))
    cpSync(join(ROOT, file), join(folder, file))
  const parts = partsIn(read(INDEX))
  const pages = renderedPages()
  for (const page of pages)
    write(page.file, documentOf({ ...page, body: bodyOf(page, parts, surroundings) }, surroundings))
  for (const page of oldPages())
    write(page.file, documentOf({ ...page, title: 'Moved', body: forwarding(page) }, surroundings))
  write(SCRIPTS.follow, FOLLOW_SCRIPT)
  write('search-entries.json', JSON.stringify(searchEntries(pages)))
  return await bundleSearch(join(folder, SCRIPTS.search))
}

/** @param {string} outfile */
async function bundleSearch(outfile) {
  const { build } = await import('esbuild')
  const { metafile } = await build({
    absWorkingDir: ROOT,
    entryPoints: ['packages/dashboard/src/manual/search-box.ts'],
    outfile,
    bundle: true,
    format: 'esm',
    target: 'es2022',
    minify: true,
    metafile: true,
  })
  return Object.keys(metafile.inputs)
}

/** @param {string} uiDir */
function styleIn(uiDir) {
  return readdirSync(join(uiDir, 'assets')).find((name) => name.endsWith('.css'))
}

/** @param {string} file */
function read(file) {
  return readFileSync(join(ROOT, file), 'utf8')
}
