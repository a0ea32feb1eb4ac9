/**
 * Compares the variables, limits and pages in a line with the real ones.
 *
 * @module
 */

import { existsSync, readFileSync } from 'node:fs'
import { join, posix } from 'node:path'
import { ROOT } from '@rollcall/runtime/testing'
import { envLayer } from '../../../packages/server/src/config/env-layer.ts'
import { FIELDS } from '../../../packages/server/src/config/index.ts'
import { anchorsIn } from '../../manual/markdown.mjs'
import type { Line } from './lines.ts'

const VARIABLE = /\bROLLCALL_[A-Z\d_]*[A-Z\d]\b/g
/** Between two processes of the command, and for the benchmarks. */
const INTERNAL_VARIABLE = /^ROLLCALL_(PARENT_PIPE|BENCH_\w+)$/
const LIMIT = /(?<=[`']|aise |beyond )limits\.[a-zA-Z]+\b/g
/** A path from the root, or the address of a page that a node serves. */
const PAGE = /(?<=^|[^\w/]|manual\/)docs\/[\w/-]+\.(md|html)(#[\w-]+)?/g
const LINK = /(?<=\]\()(?!\w+:)[^\s)]+(?=\))/g
const LINK_IN_SOURCE = /(?<=\]\()[\w./-]+\.md(#[\w-]+)?(?=\))/g
/** Descriptions in the sources become part of this page, or of one beside it. */
const GENERATED = 'docs/reference/http.md'

const anchors = new Map<string, readonly string[]>()

/** A node rejects unknown variables, so it has to know those of all other commands too. */
export function settingFaults(text: string): readonly string[] {
  const variables = (text.match(VARIABLE) ?? []).filter(
    (name) => !INTERNAL_VARIABLE.test(name) && envLayer({ [name]: '1' }).problems.length > 0,
  )
  const limits = (text.match(LIMIT) ?? []).filter((name) => !FIELDS.some(({ key }) => key === name))
  return [...variables, ...limits].map((name) => `a node does not know ${name}`)
}

export function pageFaults({ file, text }: Pick<Line, 'file' | 'text'>): readonly string[] {
  const [page, pattern] = file.endsWith('.md') ? [file, LINK] : [GENERATED, LINK_IN_SOURCE]
  const links = text.match(pattern) ?? []
  const targets = [
    ...(text.match(PAGE) ?? []).map((path) => path.replace('.html', '.md')),
    ...links.map((link) => (link.startsWith('#') ? page + link : posix.join(page, '..', link))),
  ]
  return [...new Set(targets)]
    .filter((target) => !isPlace(target))
    .map((target) => `there is no ${target}`)
}

/** Whether this file exists, and has the anchor, if the path ends with one. */
export function isPlace(path: string): boolean {
  const [file = '', anchor] = path.split('#')
  if (!existsSync(join(ROOT, file))) return false
  if (anchor === undefined) return true
  if (!anchors.has(file)) anchors.set(file, anchorsIn(readFileSync(join(ROOT, file), 'utf8')))
  return anchors.get(file)?.includes(anchor) === true
}
