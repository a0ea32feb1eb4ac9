/**
 * Assembles the folder that all formats contain. It has the layout of the npm package, and adds the
 * launchers, Node.js, `lmdb`, and for servers etcd.
 *
 * @module
 */

import { copyFileSync, cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, dirname, join, relative } from 'node:path'
import { legalTextOf, licensesOf, SEPARATOR } from '../bundle/licenses.mjs'
import { ROOT } from '../processes/run-step.mjs'
import { etcdProgram } from '../programs/etcd.mjs'
import { prefixOf } from '../programs/node-versions.mjs'
import { needsOf, oldestGlibc } from './binaries.ts'
import { filesBelow, normalizeModes } from './files.ts'
import { isOtherAddon, runtimeModules } from './npm-modules.ts'
import { copyNode, nodeLicenses } from './private-node.ts'
import { C_STANDARD, output } from './tools.ts'

interface Manifest {
  readonly version: string
  readonly files: readonly string[]
  readonly bin: Readonly<Record<string, string>>
}

export const MANIFEST = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as Manifest
export const COMMANDS: readonly string[] = Object.keys(MANIFEST.bin)

/** Fills `folder` with all that an agent's machine needs. Returns the oldest glibc on which it runs. */
export function assembleCommand(folder: string): string {
  for (const path of [...MANIFEST.files, 'package.json', 'LICENSE']) {
    cpSync(join(ROOT, path), join(folder, path), { recursive: true })
  }
  mkdirSync(join(folder, 'licenses'))
  copyFileSync(join(ROOT, 'dist/third-party-licenses.txt'), join(folder, 'licenses/bundle.txt'))
  const binaries = [...addLaunchers(folder), ...addNode(folder), ...addModules(folder)]
  normalizeModes(folder)
  // Fails here, and not at a user, if a library or the addon does not load.
  output([join(folder, 'node/bin/node'), '--require', join(folder, 'node_modules/lmdb'), '-e', ''])
  return oldestGlibc(binaries.map(needsOf), readdirSync(join(folder, 'node/lib')))
}

/** Adds etcd, where `included-etcd.ts` of the server looks for it. The program is statically linked. */
export function addEtcd(folder: string): void {
  const { path } = etcdProgram('3.6')
  mkdirSync(join(folder, 'libexec'))
  copyFileSync(path, join(folder, 'libexec/etcd'))
  writeLicenses(folder, 'etcd', goLicenses(dirname(path)))
  normalizeModes(folder)
}

/** Like the next two functions, returns the paths of the binaries that it has added. */
function addLaunchers(folder: string): string[] {
  mkdirSync(join(folder, 'bin'))
  return COMMANDS.map((command) => {
    const launcher = join(folder, 'bin', command)
    const options = [C_STANDARD, '-Os', '-s', '-Wall', '-D_GNU_SOURCE', `-DCOMMAND="${command}"`]
    output(['cc', ...options, '-o', launcher, join(ROOT, 'scripts/package/launcher.c')])
    return launcher
  })
}

function addNode(folder: string): string[] {
  const prefix = prefixOf('node-26')
  const files = copyNode(prefix, join(folder, 'node'))
  writeLicenses(folder, 'node', nodeLicenses(prefix, files))
  return files.map((file) => join(folder, 'node', file))
}

function addModules(folder: string): string[] {
  for (const module of runtimeModules(ROOT)) {
    cpSync(join(ROOT, module), join(folder, module), {
      recursive: true,
      // A nested package is copied by itself, if it is needed.
      filter: (path) => !isOtherAddon(path) && basename(path) !== 'node_modules',
    })
  }
  const files = filesBelow(join(folder, 'node_modules'))
  const paths = files.map((file) => relative(folder, file))
  writeLicenses(folder, 'lmdb', licensesOf(folder, paths))
  return files.filter((file) => file.endsWith('.node'))
}

/** Returns the licences of Go, and of each module that the program in `project` is built from. */
function goLicenses(project: string): string[] {
  const format = '{{with .Module}}{{if not .Main}}{{.Path}} {{.Version}}\t{{.Dir}}{{end}}{{end}}'
  const modules = output(['go', 'list', '-C', project, '-deps', '-f', format]).split('\n')
  const go = output(['go', 'env', '-C', project, 'GOVERSION', 'GOROOT']).trim().replace('\n', '\t')
  return [go, ...new Set(modules.filter((line) => line !== '').toSorted())].map((line) => {
    const [name, source = ''] = line.split('\t')
    return `${name}\n\n${legalTextOf([source])}\n`
  })
}

function writeLicenses(folder: string, part: string, texts: readonly string[]): void {
  writeFileSync(join(folder, 'licenses', `${part}.txt`), texts.join(SEPARATOR))
}
