// @ts-check
/**
 * Writes the manual as HTML, which a node serves at `/ui/manual/`.
 *
 * @module
 */
import { cpSync, mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs'
import { dirname, join, posix } from 'node:path'
import { ROOT } from '../processes/run-step.mjs'
import { INDEX, partsIn, render } from './markdown.mjs'
import { FOLLOW_SCRIPT, oldPages } from './old-places.mjs'

/** The content security policy allows no inline script. */
const FOLLOW = 'moved.js'

/** Returns the sources of the manual, relative to the root. */
export function manualFiles() {
  const files = readdirSync(join(ROOT, 'docs'), { encoding: 'utf8', recursive: true })
    .filter((path) => /\.\w+$/.test(path))
    .map((path) => `docs/${path.replaceAll('\\', '/')}`)
  return ['README.md', 'CHANGELOG.md', ...files]
}

/** @param {string} uiDir Has the built dashboard, whose style sheet the manual uses. */
export function writeManual(uiDir) {
  const files = manualFiles()
  const parts = partsIn(read(INDEX))
  const style = readdirSync(join(uiDir, 'assets')).find((name) => name.endsWith('.css'))
  /** @param {string} file */
  const target = (file) => {
    const path = join(uiDir, 'manual', asHtml(file))
    mkdirSync(dirname(path), { recursive: true })
    return path
  }
  /** @type {(file: string, title: string, body: string) => void} */
  const writePage = (file, title, body) =>
    writeFileSync(
      target(file),
      `<!doctype html><html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">
<title>${title} · Rollcall</title>
<link rel="icon" href="${href(file, '../icon.svg')}"><link rel="stylesheet" href="${href(file, `../assets/${style}`)}">
<body class="manual">${body}</body></html>`,
    )

  for (const file of files.filter((path) => !path.endsWith('.md')))
    cpSync(join(ROOT, file), target(file))
  for (const file of files.filter((path) => path.endsWith('.md'))) {
    const text = read(file)
    const content = render(text, (path) => files.includes(posix.join(file, '..', path)))
    const above = `<p><a href="${href(file, '..')}/">Dashboard</a> / <a href="${href(file, INDEX)}">Manual</a></p>`
    const title = /^# (.*)/m.exec(text)?.[1]?.replaceAll('`', '') ?? 'Manual'
    writePage(file, title, `<main>${above}${content}</main>${navigation(file, parts)}`)
  }
  writeFileSync(target(FOLLOW), FOLLOW_SCRIPT)
  for (const page of oldPages()) writePage(page.file, 'Moved', forwarding(page))
}

/**
 * Lists the parts of the index, and opens that of this page.
 *
 * @param {string} from
 * @param {readonly import('./markdown.mjs').Part[]} parts
 */
function navigation(from, parts) {
  const lists = parts.map(({ title, pages }) => {
    const links = pages.map(
      (page) =>
        `<a href="${href(from, page.file)}"${page.file === from ? ' aria-current="page"' : ''}>${page.title.replaceAll('`', '')}</a>`,
    )
    const isOpen = pages.some(({ file }) => file === from)
    return `<details${isOpen ? ' open' : ''}><summary>${title}</summary>${links.join('')}</details>`
  })
  return `<nav aria-label="Manual">${lists.join('')}</nav>`
}

/** @param {import('./old-places.mjs').OldPage} page */
function forwarding({ file, successor, anchors }) {
  const links = anchors.map(
    ([old, place]) => `<li><a id="${old}" href="${href(file, place)}">${old}</a></li>`,
  )
  return `<main><h1>This page <a href="${href(file, successor)}">has moved</a></h1><ul>${links.join('')}</ul></main>
<script type="module" src="${href(file, FOLLOW)}"></script>`
}

/**
 * Links are relative, so that they also work behind a proxy with a path prefix.
 *
 * @param {string} from
 * @param {string} to
 */
function href(from, to) {
  return asHtml(posix.relative(posix.join('/ui/manual', from, '..'), posix.join('/ui/manual', to)))
}

/** @param {string} path */
function asHtml(path) {
  return path.replace(/\.md(?=#|$)/, '.html')
}

/** @param {string} file */
function read(file) {
  return readFileSync(join(ROOT, file), 'utf8')
}
