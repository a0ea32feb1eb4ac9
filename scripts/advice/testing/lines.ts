/**
 * Reads the lines that users may see: those of the sources without comments, of `deploy/` and of
 * the manual.
 *
 * @module
 */

import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '@rollcall/runtime/testing'

export interface Line {
  /** Relative to the root of the repository. */
  readonly file: string
  readonly number: number
  readonly text: string
}

const COMMENT = /^\s*(\/\/|\/\*|\* |\*\/|\*$)/

export function sourceLines(): readonly Line[] {
  return readdirSync(join(ROOT, 'packages'))
    .flatMap((name) => filesIn(`packages/${name}/src`))
    .filter((file) => /\.tsx?$/.test(file) && !/\.test\.|\/testing\//.test(file))
    .flatMap(linesOf)
    .filter(({ text }) => /['"`]|--|rollcall|\.command\(/i.test(text) && !COMMENT.test(text))
}

export function deployLines(): readonly Line[] {
  return filesIn('deploy').flatMap(linesOf)
}

export function manualLines(): readonly Line[] {
  const pages = [...filesIn('docs'), ...filesIn('examples')].filter((file) => file.endsWith('.md'))
  return ['README.md', ...pages].flatMap(linesOf)
}

/** The lines that may name a page, in all that developers read: also comments, tests and designs. */
export function developerLines(): readonly Line[] {
  const folders = readdirSync(join(ROOT, 'packages')).map((name) => `packages/${name}/src`)
  const files = [...folders, 'bench/src', 'tests/src'].flatMap(filesIn)
  return ['CHANGELOG.md', 'CONTRIBUTING.md', 'SECURITY.md', 'bench/README.md', ...files]
    .filter((file) => /\.(md|tsx?)$/.test(file))
    .filter((file) => file.endsWith('.md') || /\.(md|html)\b/.test(read(file)))
    .flatMap(linesOf)
}

function read(file: string): string {
  return readFileSync(join(ROOT, file), 'utf8')
}

/** A line that ends with a backslash includes the next one, as in a shell. */
function linesOf(file: string): readonly Line[] {
  let number = 1
  return read(file)
    .split(/(?<!\\)\n/)
    .map((text) => {
      const line = { file, number, text: text.replaceAll('\\\n', ' ') }
      number += text.split('\n').length
      return line
    })
}

function filesIn(folder: string): readonly string[] {
  return readdirSync(join(ROOT, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder}/${entry.name}`
    return entry.isDirectory() ? filesIn(path) : [path]
  })
}
