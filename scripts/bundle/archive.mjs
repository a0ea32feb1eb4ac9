// @ts-check
/**
 * Writes the archive from which a running process loads its parts after an upgrade has replaced the
 * files. `packages/runtime/src/installed/` reads it.
 *
 * @module
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join, sep } from 'node:path'
import { deflateRawSync } from 'node:zlib'

const ARCHIVE = 'release.archive'
/** The code of the command and the dashboard. Any release's manual and API viewer serve as well. */
const ARCHIVED = /^(?!index\.|browser\.)[\w-]+\.c?js$|^ui\/(?:assets\/)?[\w-]+\.\w+$/

/** @param {string} folder The finished bundle. */
export function writeArchive(folder) {
  const paths = readdirSync(folder, { encoding: 'utf8', recursive: true })
    .map((path) => path.replaceAll(sep, '/'))
    .filter((path) => ARCHIVED.test(path))
  /** @type {Record<string, [number, number]>} */
  const index = {}
  const files = []
  let offset = 0
  for (const path of paths.toSorted()) {
    const file = deflateRawSync(readFileSync(join(folder, path)))
    index[path] = [offset, file.length]
    files.push(file)
    offset += file.length
  }
  const json = Buffer.from(JSON.stringify(index))
  const header = Buffer.alloc(4)
  header.writeUInt32LE(json.length)
  writeFileSync(join(folder, ARCHIVE), Buffer.concat([header, json, ...files]))
}
