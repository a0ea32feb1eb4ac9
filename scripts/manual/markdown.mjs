// @ts-check
/**
 * Reads and renders the Markdown of the manual. The build and the tests share it, so that both find
 * the same anchors.
 *
 * @module
 */
import { posix } from 'node:path'
import { Marked } from 'marked'

export const INDEX = 'docs/README.md'

/**
 * @typedef {{ title: string, file: string }} Entry
 * @typedef {{ title: string, pages: Entry[] }} Part
 */

/**
 * Returns the anchor that a heading has in a repository.
 *
 * @param {string} heading
 */
function anchorOf(heading) {
  return heading
    .toLowerCase()
    .replaceAll(/[^\w -]/g, '')
    .replaceAll(' ', '-')
}

/** @param {string} markdown */
export function anchorsIn(markdown) {
  const headings = markdown.replaceAll(/^```.*?^```/gms, '').match(/(?<=^#+ ).*/gm) ?? []
  return headings.map(anchorOf)
}

/**
 * Returns the parts of the index: each heading with the pages that are linked below it. A page
 * belongs to the first part that links all of it.
 *
 * @param {string} index
 * @returns {Part[]}
 */
export function partsIn(index) {
  const seen = new Set()
  const [, ...sections] = index.split(/^## /m)
  return sections.map((section) => ({
    title: section.slice(0, section.indexOf('\n')),
    pages: Array.from(section.matchAll(/\[([^\]]+)\]\(([\w./-]+\.md)\)/g))
      .map(([, title = '', path = '']) => ({ title, file: posix.join(INDEX, '..', path) }))
      .filter(({ file }) => !seen.has(file) && seen.add(file)),
  }))
}

/**
 * Renders a page. Links to files outside the manual, such as sources, become text.
 *
 * @param {string} markdown
 * @param {(path: string) => boolean} isInManual
 */
export function render(markdown, isInManual) {
  return new Marked({
    renderer: {
      heading({ tokens, depth, text }) {
        return `<h${depth} id="${anchorOf(text)}">${this.parser.parseInline(tokens)}</h${depth}>`
      },
      link({ href, tokens }) {
        if (/^(https?:|#)/.test(href)) return false
        const text = this.parser.parseInline(tokens)
        return isInManual(href.replace(/#.*/, ''))
          ? `<a href="${href.replace('.md', '.html')}">${text}</a>`
          : text
      },
    },
  }).parse(markdown, { async: false })
}
