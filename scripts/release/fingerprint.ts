/**
 * Decides which changes invalidate the result of a step.
 *
 * A result holds while the fingerprint of its step stays the same. The fingerprint covers every file,
 * except those that the step is known not to read. So a new kind of file invalidates all results.
 *
 * @module
 */

import { createHash } from 'node:crypto'
import { posix } from 'node:path'
import type { Files } from './checkout.ts'
import { CONFORMANCE, type Step } from './steps.ts'

type Input = readonly [path: string, content: Buffer | string]

/** A quoted path of a module: an import, or a script that a test starts. */
const MODULE_PATH = /'([\w./-]+\.ts)'/g
const PAGE_PATH = /'(?:docs\/)?([\w/-]+\.md)'/g
const CODE_BLOCK = /^ *```.*?^ *```/gms

/** `versions` are the exact versions of the step's programs; undefined if one is missing. */
export function fingerprintOf(step: Step, files: Files, versions: string | undefined): string {
  const hash = createHash('sha256').update(JSON.stringify([step.job, versions]))
  for (const [path, content] of inputsOf(step, files)) {
    hash.update(`${path}\0${content.length}\0`).update(content)
  }
  return hash.digest('hex')
}

function inputsOf({ job }: Step, files: Files): Input[] {
  const filesWhere = (isInput: (path: string) => boolean): Input[] =>
    [...files].filter(([path]) => isInput(path))
  if (job.kind === 'themes') {
    // The test runs also check the manual. Only their static checks read the conformance tests.
    const readsAll = job.run !== 'long'
    return filesWhere((path) => readsAll || !path.startsWith(CONFORMANCE))
  }
  const modules = modulesUsedBy(job.file, files)
  return [
    ...filesWhere((path) => modules.has(path) || affectsEveryStep(path)),
    ...codeBlocksUsedBy(modules, files),
  ]
}

/** True for the product, its build, and the data files and tools that tests share. */
function affectsEveryStep(path: string): boolean {
  const isDocumentation = path.startsWith('docs/') || path.endsWith('.md')
  const isTestCode = path.endsWith('.test.ts') || /^(?:tests|scripts\/release)\/.*\.ts$/.test(path)
  return !isDocumentation && !isTestCode
}

/**
 * Returns the modules at `entry`, which is a file or a folder, and the modules that they name by a
 * relative path, directly or through others.
 */
function modulesUsedBy(entry: string, files: Files): Set<string> {
  const modules = new Set(
    [...files.keys()].filter((path) => path.startsWith(entry) && path.endsWith('.ts')),
  )
  for (const module of modules) {
    for (const relative of pathsIn(files.get(module), MODULE_PATH)) {
      const path = posix.join(posix.dirname(module), relative)
      if (files.has(path)) modules.add(path)
    }
  }
  return modules
}

/**
 * Some conformance tests run the commands and configurations of a guide. These code blocks are part
 * of such a test. The prose around them is not.
 */
function codeBlocksUsedBy(modules: ReadonlySet<string>, files: Files): Input[] {
  return [...modules]
    .filter((module) => module.startsWith('tests/'))
    .flatMap((module) => pathsIn(files.get(module), PAGE_PATH))
    .map((page) => `docs/${page}`)
    .map((page) => [page, files.get(page)?.toString().match(CODE_BLOCK)?.join('\n') ?? ''])
}

function pathsIn(source: Buffer | undefined, pattern: RegExp): string[] {
  return [...(source?.toString() ?? '').matchAll(pattern)].map(([, path = '']) => path)
}
