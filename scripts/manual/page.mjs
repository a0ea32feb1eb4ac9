// @ts-check
/**
 * The HTML around the text of a page. All links are relative, so that the manual works below any path.
 *
 * @module
 */
import { posix } from 'node:path'
import { asHtml, INDEX } from './markdown.mjs'
import { sectionsOf } from './search-entries.mjs'

/**
 * What the pages link to besides each other. Paths are relative to the root of the manual.
 *
 * @typedef {{ icon: string, style: string, dashboard?: string }} Surroundings
 */

/** The content security policy allows no inline script. */
export const SCRIPTS = { follow: 'moved.js', search: 'search.js' }
/** A page with at least this many sections and characters gets a list of its sections. */
const LONG = { sections: 4, characters: 6_000 }

/**
 * @param {{ file: string, title: string, body: string }} page
 * @param {Surroundings} surroundings
 */
export function documentOf({ file, title, body }, { icon, style }) {
  return `<!doctype html><html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">
<title>${title} · Rollcall</title>
<link rel="icon" href="${href(file, icon)}"><link rel="stylesheet" href="${href(file, style)}">
<body class="manual">${body}</body></html>`
}

/**
 * @param {{ file: string, content: string }} page
 * @param {readonly import('./markdown.mjs').Part[]} parts
 * @param {Surroundings} surroundings
 */
export function bodyOf({ file, content }, parts, { dashboard }) {
  const up = dashboard === undefined ? '' : `<a href="${href(file, dashboard)}/">Dashboard</a> / `
  return `<main><p>${up}<a href="${href(file, INDEX)}">Manual</a></p>
<search><input type="search" aria-label="Search the manual" placeholder="Search the manual" autocapitalize="none" spellcheck="false"><output></output><ol aria-label="Results"></ol></search>
${withContents(content)}</main>${navigation(file, parts)}
<script type="module" src="${href(file, SCRIPTS.search)}"></script>`
}

/**
 * Lists the sections of a long page before the first of them.
 *
 * @param {string} content
 */
function withContents(content) {
  const sections = sectionsOf(content).filter(({ depth }) => depth === 2)
  if (sections.length < LONG.sections || content.length < LONG.characters) return content
  const items = sections.map(
    ({ anchor, title }) =>
      `<li><a href="#${anchor}">${title.replaceAll(/<\/?a\b[^>]*>/g, '')}</a></li>`,
  )
  const list = `<details class="contents" open><summary>On this page</summary><ul>${items.join('')}</ul></details>`
  return content.replace('<h2 ', (start) => list + start)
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
export function forwarding({ file, successor, anchors }) {
  const links = anchors.map(
    ([old, place]) => `<li><a id="${old}" href="${href(file, place)}">${old}</a></li>`,
  )
  return `<main><h1>This page <a href="${href(file, successor)}">has moved</a></h1><ul>${links.join('')}</ul></main>
<script type="module" src="${href(file, SCRIPTS.follow)}"></script>`
}

/**
 * @param {string} from
 * @param {string} to
 */
function href(from, to) {
  return asHtml(posix.relative(posix.join('/ui/manual', from, '..'), posix.join('/ui/manual', to)))
}
