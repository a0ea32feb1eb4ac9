/**
 * Writes the files of the packages, and their checksums.
 *
 * @module
 */

import { createHash } from 'node:crypto'
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { ROOT } from '../processes/run-step.mjs'
import { nfpmPath } from '../programs/nfpm.mjs'
import { debianChangelog } from './debian-changelog.ts'
import { fileNameOf, type Build, type Format } from './editions.ts'
import { CHANGELOGS, nfpmConfig, scriptOf, SCRIPTS } from './system-package.ts'
import { output } from './tools.ts'

/** Writes a package into the folder `out`, and returns its path. Leaves work files beside the contents. */
export function writeArchive(build: Build, format: Format, out: string): string {
  const file = join(out, fileNameOf(build, format))
  if (format === 'tar.gz') writeTarball(build.folder, file)
  else output([nfpmPath(), 'package', '-f', writeNfpmFiles(build), '-p', format, '-t', file])
  return file
}

/** Writes `SHA256SUMS`, which `sha256sum --check` reads. */
export function writeChecksums(files: readonly string[], out: string): void {
  const lines = files.map((file) => {
    const sum = createHash('sha256').update(readFileSync(file)).digest('hex')
    return `${sum}  ${basename(file)}\n`
  })
  writeFileSync(join(out, 'SHA256SUMS'), lines.join(''))
}

/** The archive has one folder with its own name, so that it never unpacks over a running release. */
function writeTarball(folder: string, file: string): void {
  const rename = `--transform=s,^\\.,${basename(file, '.tar.gz')},`
  const options = ['--sort=name', '--owner=0', '--group=0', '--numeric-owner', rename]
  output(['tar', '--create', '--gzip', '--file', file, ...options, '--directory', folder, '.'])
}

/** Returns the path of the configuration. nFPM reads it as YAML, of which JSON is a subset. */
function writeNfpmFiles(build: Build): string {
  const folder = mkdtempSync(join(dirname(build.folder), 'nfpm-'))
  for (const name of SCRIPTS) writeFileSync(join(folder, name), scriptOf(name, build.edition))
  const compress = (name: string, text: string): void => {
    writeFileSync(join(folder, name), gzipSync(text, { level: 9 }))
  }
  compress(CHANGELOGS.own, readFileSync(join(ROOT, 'CHANGELOG.md'), 'utf8'))
  compress(CHANGELOGS.deb, debianChangelog(build, new Date()))
  const config = join(folder, 'nfpm.yaml')
  writeFileSync(config, JSON.stringify(nfpmConfig(build, folder)))
  return config
}
