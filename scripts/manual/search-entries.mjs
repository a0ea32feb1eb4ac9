// @ts-check
/**
 * Divides a rendered page into the entries of the search. It reads the HTML, so that each entry has an
 * anchor that the page really has.
 *
 * @module
 */

import { posix } from 'node:path'
import { asHtml } from './markdown.mjs'

/** @typedef {{ file: string, content: string }} Page */
/** @typedef {import('../../packages/dashboard/src/manual/search-index.ts').SearchEntry} SearchEntry */

const HEADING = /<h(\d) id="([^"]*)">(.*?)<\/h\d>/gs
const CODE = /<code>.*?<\/code>/g
const LINK = /<a href="([^"#:]*)(#[^"]*)?">(.*?)<\/a>/gs
const ROW = /<tr id="([^"]+)">\s*(<td.*?<\/td>)(.*?)<\/tr>/gs
/** @type {Readonly<Record<string, string>>} */
const ENTITIES = { '&lt;': '<', '&gt;': '>', '&quot;': '"', '&#39;': "'", '&amp;': '&' }

/**
 * @param {readonly Page[]} pages
 * @returns {SearchEntry[]}
 */
export function searchEntries(pages) {
  const links = linkTextsIn(pages)
  return pages.flatMap((page) => entriesOf(page, links))
}

/**
 * Returns the different texts of the links to each page or section.
 *
 * @param {readonly Page[]} pages
 */
function linkTextsIn(pages) {
  /** @type {Map<string, Set<string>>} */
  const texts = new Map()
  for (const { file, content } of pages) {
    for (const [, path, anchor = '', text = ''] of content.matchAll(LINK)) {
      const target = (path ? posix.join(file, '..', path) : asHtml(file)) + anchor
      texts.set(target, (texts.get(target) ?? new Set()).add(textOf(text)))
    }
  }
  return texts
}

/**
 * @param {Page} page
 * @param {ReadonlyMap<string, ReadonlySet<string>>} linkTexts
 * @returns {SearchEntry[]}
 */
function entriesOf({ file: source, content }, linkTexts) {
  const file = asHtml(source)
  const sections = sectionsOf(content)
  const page = textOf(sections[0]?.title ?? '')
  return sections.flatMap(({ depth, anchor, title, body }) => {
    const place = { file, page, section: anchor, heading: textOf(title) }
    const rows = Array.from(body.matchAll(ROW), ([, row = '', first = '', others = '']) => ({
      ...place,
      row,
      label: textOf(first),
      names: (first.match(CODE) ?? []).map(textOf),
      text: `${textOf(first)}: ${textOf(others)}`,
    }))
    const links = [...(linkTexts.get(depth === 1 ? file : `${file}#${anchor}`) ?? [])].join('. ')
    return [{ ...place, links, text: textOf(body.replaceAll(ROW, '')) }, ...rows]
  })
}

/**
 * Returns each heading with the HTML up to the next one.
 *
 * @param {string} html
 */
export function sectionsOf(html) {
  const headings = [...html.matchAll(HEADING)]
  return headings.map(({ 0: whole, 1: depth, 2: anchor = '', 3: title = '', index }, at) => ({
    depth: Number(depth),
    anchor,
    title,
    body: html.slice(index + whole.length, headings[at + 1]?.index),
  }))
}

/** @param {string} html */
function textOf(html) {
  return html
    .replaceAll(/<thead>.*?<\/thead>|<!--.*?-->|<[^>]*>/gs, '')
    .replaceAll(/&[#\w]+;/g, (entity) => ENTITIES[entity] ?? entity)
    .replaceAll(/\s+/g, ' ')
    .trim()
}
