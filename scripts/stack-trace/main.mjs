// @ts-check
/**
 * `npm run stack -- REPORT [DIST]`: prints a user's report with the positions of the source in its
 * stack traces. The command maps its own errors, so this is for those of the SDK and the dashboard.
 * `DIST` is the folder `dist/` of the user's release, by default that of the checkout.
 *
 * @module
 */
import { existsSync, readFileSync } from 'node:fs'
import { SourceMap } from 'node:module'
import { join, resolve } from 'node:path'
import { ROOT } from '../processes/run-step.mjs'

/** A path or URL of a script, with a line and a column. */
const LOCATION = /(?<=^|[\s(@])(?:\/|\w+:[/\\])(?:[^()\n]|\(\w+\))*?([\w-]+\.[cm]?js):(\d+):(\d+)/gm
/** The user's program and its other packages may have files of these names too. */
const COMMON_NAME = /^(index|main|browser)\./
const IN_PACKAGE = /rollcall[/\\](dist[/\\])?[^/\\]+$/
const MAP_FOLDERS = ['.', 'ui/assets']

// npm changes to the root of the checkout.
const [report, dist = join(ROOT, 'dist')] = process.argv
  .slice(2)
  .map((path) => resolve(process.env['INIT_CWD'] ?? '', path))
if (report === undefined || !existsSync(report) || !existsSync(dist)) {
  process.stderr.write('Usage: npm run stack -- REPORT [DIST], with an existing file and folder.\n')
  process.exit(2)
}
process.stdout.write(readFileSync(report, 'utf8').replaceAll(LOCATION, sourceOf))

/**
 * @param {string} location
 * @param {string[]} parts The name of the file, the line and the column.
 */
function sourceOf(location, ...[name, line, column]) {
  const file = MAP_FOLDERS.map((folder) => join(dist, folder, `${name}.map`)).find(existsSync)
  const isForeign = COMMON_NAME.test(name ?? '') && !IN_PACKAGE.test(location)
  if (file === undefined || isForeign) return location
  const payload = /** @type {SourceMap['payload']} */ (JSON.parse(readFileSync(file, 'utf8')))
  const map = new SourceMap(payload)
  const found = map.findEntry(Number(line) - 1, Number(column) - 1)
  if (!('originalSource' in found)) return location
  const source = found.originalSource.replace(/^(?:\.\.\/)+/, '')
  return `${source}:${found.originalLine + 1}:${found.originalColumn + 1}`
}
