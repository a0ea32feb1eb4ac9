/**
 * Hooks for the module loader of Node.js, which take the chunks of the bundle from the archive. Each
 * chunk keeps its URL, so one that is already loaded does not run again. Node.js 20 runs these hooks
 * in a thread of their own.
 *
 * @module
 */

import { readArchived, type Archive } from './archive.ts'

interface Resolved {
  readonly url: string
  readonly shortCircuit: true
}

interface Loaded {
  readonly format: 'module'
  readonly source: Buffer
  readonly shortCircuit: true
}

interface Context {
  readonly parentURL?: string | undefined
}

type Next<Result> = (name: string, context: Context) => Result

let archive: Archive | undefined

export function initialize(opened: Archive): void {
  archive = opened
}

export function resolve<T>(specifier: string, context: Context, next: Next<T>): Resolved | T {
  const { parentURL = '' } = context
  const isRelative = specifier.startsWith('./') && parentURL.startsWith('file:')
  const url = isRelative ? new URL(specifier, parentURL).href : specifier
  return chunkAt(url) ? { url, shortCircuit: true } : next(specifier, context)
}

export function load<T>(url: string, context: Context, next: Next<T>): Loaded | T {
  const source = chunkAt(url)
  return source ? { format: 'module', source, shortCircuit: true } : next(url, context)
}

function chunkAt(url: string): Buffer | undefined {
  return archive && readArchived(archive, url)
}
