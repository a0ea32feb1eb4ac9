/**
 * Makes the mutants of source files with Stryker. All mutants of a file are in one version of its
 * text, and a global variable selects the active one. The files on disk do not change.
 *
 * @module
 */

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Instrumenter } from '@stryker-mutator/instrumenter'
import { ROOT } from '../processes/run-step.mjs'

/** One small change of the source. */
export interface Mutant {
  readonly id: string
  /** Starts at 1. */
  readonly line: number
  readonly original: string
  readonly replacement: string
}

export interface MutatedFile {
  /** From the root of the repository. */
  readonly path: string
  /** The text with all mutants in it. */
  readonly switched: string
  /** A variable of the module, such as a cache, would outlast a mutant or hide it. */
  readonly hasVariables: boolean
  readonly mutants: readonly Mutant[]
}

const SILENT = new Proxy({}, { get: () => () => false }) as ConstructorParameters<
  typeof Instrumenter
>[0]

export async function mutateFiles(paths: readonly string[]): Promise<MutatedFile[]> {
  const sources = paths.map((name) => ({
    name,
    content: readFileSync(join(ROOT, name), 'utf8'),
    mutate: true,
  }))
  const options = { plugins: null, excludedMutations: [], ignorers: [] }
  const { files, mutants } = await new Instrumenter(SILENT).instrument(sources, options)
  return sources.map(({ name, content }, index) => {
    const lines = content.split('\n')
    return {
      path: name,
      switched: files[index]?.content ?? content,
      hasVariables: /^let /m.test(content),
      mutants: mutants
        .filter(({ fileName }) => fileName === name)
        .map(({ id, location: { start, end }, replacement }) => {
          const spanned = lines.slice(start.line, end.line + 1)
          spanned.push((spanned.pop() ?? '').slice(0, end.column))
          const original = spanned.join('\n').slice(start.column)
          return { id, line: start.line + 1, original, replacement }
        }),
    }
  })
}
