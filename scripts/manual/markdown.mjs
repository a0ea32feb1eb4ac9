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

/** Returns a function that makes the anchors of a page unique, by numbering them as GitHub does. */
function numbering() {
  /** @type {Map<string, number>} */
  const counts = new Map()
  return (/** @type {string} */ anchor) => {
    const count = counts.get(anchor) ?? 0
    counts.set(anchor, count + 1)
    return count === 0 ? anchor : `${anchor}-${count}`
  }
}

/** @param {string} markdown */
export function anchorsIn(markdown) {
  const headings = markdown.replaceAll(/^```.*?^```/gms, '').match(/(?<=^#+ ).*/gm) ?? []
  return headings.map(anchorOf).map(numbering())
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
 * Renders a page. Links to files outside the manual, such as sources, become text. Each table row
 * gets an anchor, so that the search can lead to it.
 *
 * @param {string} markdown
 * @param {(path: string) => boolean} isInManual
 */
export function render(markdown, isInManual) {
  const unique = numbering()
  return new Marked({
    renderer: {
      heading({ tokens, depth, text }) {
        return `<h${depth} id="${unique(anchorOf(text))}">${this.parser.parseInline(tokens)}</h${depth}>`
      },
      tablerow({ text }) {
        const name = /^<td[^>]*>(?:<[^>]*>)*([^<&]{0,40})/.exec(text)?.[1]
        if (name === undefined) return false
        return `<tr id="${unique(`row-${anchorOf(name.trim())}`)}">\n${text}</tr>\n`
      },
      link({ href, tokens }) {
        if (/^(https?:|#)/.test(href)) return false
        const text = this.parser.parseInline(tokens)
        return isInManual(href.replace(/#.*/, ''))
          ? `<a href="${href.replace('.md', '.html')}">${text}</a>`
          : text
      },
    },
    hooks: {
      // These elements scroll, which must also be possible with a keyboard.
      postprocess: (html) => html.replaceAll(/<(pre|table)>/g, '<$1 tabindex="0">'),
    },
  }).parse(markdown, { async: false })
}

/** @param {string} path */
export function asHtml(path) {
  return path.replace(/\.md(?=#|$)/, '.html')
}
