/**
 * Copies conda-forge's Node.js into a package, with the libraries that it loads and their licences.
 *
 * @module
 */

import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { needsOf, replacePrefix } from './binaries.ts'
import { filesBelow } from './files.ts'
import { output, PackagingError } from './tools.ts'

/** A file of `conda-meta`. */
interface CondaPackage {
  readonly name: string
  readonly version: string
  readonly license: string
  readonly url: string
  readonly files: readonly string[]
  readonly extracted_package_dir: string
}

/** conda writes the folder of the installation into OpenSSL, which reads its configuration there. */
const OPENSSL_PREFIX = /OPENSSLDIR: "([^"]+)\/ssl"/
/** OpenSSL then uses `/etc/ssl`, as in the builds of nodejs.org. */
const SYSTEM_PREFIX = '/etc'
/** The packages of GCC's libraries contain only their exception to this licence. */
const GPL = '/usr/share/common-licenses/GPL-3'
const GCC_SOURCE = 'The source code is at https://gcc.gnu.org/releases.html.'
const PUBLIC_DOMAIN = 'The authors have dedicated the code to the public domain.'

/** Writes `bin/node` and `lib/` into `target`. Returns the paths of the files, relative to both folders. */
export function copyNode(prefix: string, target: string): string[] {
  const files = new Set(['bin/node'])
  for (const file of files) {
    const copy = join(target, file)
    mkdirSync(dirname(copy), { recursive: true })
    copyFileSync(join(prefix, file), copy)
    // The debugging information of the C++ library is six times as large as its code.
    if (file.startsWith('lib/libstdc++')) output(['strip', '--strip-debug', copy])
    for (const library of needsOf(copy).libraries) files.add(`lib/${library}`)
  }
  forgetPrefix([...files].map((file) => join(target, file)))
  return [...files]
}

/** Returns one text for each conda package that contributes one of the files. */
export function nodeLicenses(prefix: string, files: readonly string[]): string[] {
  const folder = join(prefix, 'conda-meta')
  return readdirSync(folder)
    .filter((name) => name.endsWith('.json'))
    .map((name) => JSON.parse(readFileSync(join(folder, name), 'utf8')) as CondaPackage)
    .filter((one) => one.files.some((file) => files.includes(file)))
    .map((one) => {
      const heading = `${one.name} ${one.version} (${one.license})\n${one.url}`
      return `${[heading, ...legalTexts(one, prefix)].join('\n\n')}\n`
    })
}

function forgetPrefix(files: readonly string[]): void {
  const openssl = files.find((file) => file.includes('/libcrypto.so'))
  const built = openssl && OPENSSL_PREFIX.exec(readFileSync(openssl, 'latin1'))?.[1]
  if (built === undefined) {
    throw new PackagingError(
      "Found no OPENSSLDIR in the libraries of Node.js. Adapt scripts/package/private-node.ts to conda-forge's build.",
    )
  }
  for (const file of files) {
    const binary = readFileSync(file)
    replacePrefix(binary, Buffer.from(built, 'latin1').toString(), SYSTEM_PREFIX)
    writeFileSync(file, binary)
  }
}

function legalTexts(conda: CondaPackage, prefix: string): string[] {
  if (conda.license === 'blessing') return [PUBLIC_DOMAIN]
  const downloaded = join(conda.extracted_package_dir, 'info/licenses')
  const texts = [
    ...(existsSync(downloaded) ? filesBelow(downloaded) : []),
    ...conda.files
      .filter((file) => file.startsWith('share/licenses/'))
      .map((file) => join(prefix, file)),
  ].map((file) => readFileSync(file, 'utf8').trim())
  if (texts.length === 0) {
    throw new PackagingError(
      `The licence of ${conda.name} is not in ${downloaded}. If micromamba's cache was cleaned, delete ${prefix}, and run this command again.`,
    )
  }
  return conda.license.includes('GCC-exception') ? [GCC_SOURCE, ...texts, gplText()] : texts
}

function gplText(): string {
  if (existsSync(GPL)) return readFileSync(GPL, 'utf8').trim()
  throw new PackagingError(
    `The licence of the C++ library is missing. Build on Debian or Ubuntu, or save the GPL 3 as ${GPL}.`,
  )
}
