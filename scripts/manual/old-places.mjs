// @ts-check
/**
 * Keeps the addresses of pages that have moved, since users bookmark them and link to them.
 *
 * `old-places.json` has each old page, relative to `docs/`, with the places that have taken its
 * anchors. An anchor keeps its name unless its place has one. The first place replaces the page.
 *
 * @module
 */
import { readFileSync } from 'node:fs'

/** @typedef {{ file: string, successor: string, anchors: [old: string, place: string][] }} OldPage */

/** Browsers send no anchor, so the page itself has to choose among its links. */
export const FOLLOW_SCRIPT = `const link = document.getElementById(location.hash.slice(1)) ?? document.querySelector('main a')
location.replace(link.href)
`

/**
 * All paths are relative to the root.
 *
 * @returns {OldPage[]}
 */
export function oldPages() {
  const text = readFileSync(new URL('old-places.json', import.meta.url), 'utf8')
  const table = /** @type {Record<string, Record<string, string[]>>} */ (JSON.parse(text))
  return Object.entries(table).map(([file, places]) => ({
    file: `docs/${file}`,
    successor: `docs/${Object.keys(places)[0]}`,
    anchors: Object.entries(places).flatMap(([place, anchors]) =>
      anchors.map((old) => [old, `docs/${place.includes('#') ? place : `${place}#${old}`}`]),
    ),
  }))
}
