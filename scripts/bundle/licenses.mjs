// @ts-check
/**
 * Collects the licences and notices of the packages in the bundle.
 *
 * @module
 */
import { existsSync, readFileSync, readdirSync } from 'node:fs'
import { join, posix } from 'node:path'

/** Matches up to the innermost package of a path. */
const PACKAGE = /^(?:.*\/)?node_modules\/(?:@[^/]+\/)?[^/]+/
const LEGAL_FILE = /^(licen[cs]e|copying|copyright|notice)(?!.*\.[cm]?[jt]s$)/i
export const SEPARATOR = `\n${'-'.repeat(80)}\n\n`

/**
 * @typedef {object} Manifest
 * @property {string} name
 * @property {string} version
 * @property {string} license
 * @property {string | { name: string }} [author]
 * @property {Record<string, string>} [dependencies]
 */

/**
 * Returns one text for each package that contributes a file.
 *
 * @param {string} root
 * @param {readonly string[]} files Relative to the root.
 */
export function licensesOf(root, files) {
  /** @type {Map<string, Set<string>>} The folders of each package that may have a licence. */
  const packages = new Map()
  const add = (/** @type {string} */ file) => {
    const home = PACKAGE.exec(file)?.[0]
    if (home === undefined) return
    const folders = packages.get(home) ?? new Set([home])
    packages.set(home, folders)
    for (let at = posix.dirname(file); at.length > home.length; at = posix.dirname(at)) {
      folders.add(at)
    }
    // A minified file is a bundle too, which contains the dependencies of its package.
    if (file.endsWith('.min.js')) for (const inner of dependenciesOf(root, home)) add(inner)
  }
  for (const file of files) add(file.replaceAll('\\', '/'))
  const texts = [...packages].map(([home, folders]) => {
    const { name, version, license } = manifestOf(join(root, home))
    const text = legalTextOf([...folders].map((folder) => join(root, folder)))
    return `${name} ${version} (${license})\n\n${text}\n`
  })
  return [...new Set(texts)].sort()
}

/**
 * Returns the licences and notices of a package, or else what its manifest says.
 *
 * @param {readonly string[]} folders The folder of the package, and folders in it.
 */
export function legalTextOf(folders) {
  const texts = folders.flatMap((folder) =>
    readdirSync(folder, { withFileTypes: true })
      .filter((entry) => entry.isFile() && LEGAL_FILE.test(entry.name))
      .map(({ name }) => readFileSync(join(folder, name), 'utf8').replaceAll('\r', '').trim()),
  )
  if (texts.length > 0) return texts.join('\n\n')
  const { name, license, author = `the authors of ${name}` } = manifestOf(folders[0] ?? '')
  const holder = typeof author === 'string' ? author : author.name
  return `Copyright ${holder}. The package has no licence file; its manifest names the licence ${license}.`
}

/** @param {string} folder */
export function manifestOf(folder) {
  const text = readFileSync(join(folder, 'package.json'), 'utf8')
  // Old manifests have a list of licences.
  const { licenses, ...manifest } = /** @type {Manifest & { licenses?: { type: string }[] }} */ (
    JSON.parse(text)
  )
  return { ...manifest, license: licenses?.[0]?.type ?? manifest.license }
}

/**
 * Returns the folders of the direct and indirect dependencies of a package.
 *
 * @param {string} root
 * @param {string} home
 * @returns {string[]}
 */
function dependenciesOf(root, home) {
  return Object.keys(manifestOf(join(root, home)).dependencies ?? {}).flatMap((name) => {
    let at = home
    while (at !== '.' && !existsSync(join(root, at, 'node_modules', name))) at = posix.dirname(at)
    const found = posix.join(at, 'node_modules', name)
    return [found, ...dependenciesOf(root, found)]
  })
}
