/**
 * Compares the variables, limits and pages in a line with the real ones.
 *
 * @module
 */

import { existsSync } from 'node:fs'
import { join, posix } from 'node:path'
import { ROOT } from '@rollcall/runtime/testing'
import { envLayer } from '../../../packages/server/src/config/env-layer.ts'
import { FIELDS } from '../../../packages/server/src/config/index.ts'
import { linesOf, type Line } from './lines.ts'

const VARIABLE = /\bROLLCALL_[A-Z\d_]*[A-Z\d]\b/g
/** Between two processes of the command, and for the benchmarks. */
const INTERNAL_VARIABLE = /^ROLLCALL_(PARENT_PIPE|BENCH_\w+)$/
const LIMIT = /(?<=[`']|aise |beyond )limits\.[a-zA-Z]+\b/g
const PAGE = /(?<![\w/])docs\/[\w/-]+\.md(#[\w-]+)?/g
const LINK = /(?<=\]\()(?!\w+:)[^\s)]+(?=\))/g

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
  const links = file.endsWith('.md') ? (text.match(LINK) ?? []) : []
  const targets = [
    ...(text.match(PAGE) ?? []),
    ...links.map((link) => (link.startsWith('#') ? file + link : posix.join(file, '..', link))),
  ]
  return targets.filter((target) => !exists(target)).map((target) => `there is no ${target}`)
}

function exists(target: string): boolean {
  const [file = '', anchor] = target.split('#')
  if (!existsSync(join(ROOT, file))) return false
  if (anchor === undefined) return true
  if (!anchors.has(file)) anchors.set(file, linesOf(file).flatMap(anchorOf))
  return anchors.get(file)?.includes(anchor) === true
}

function anchorOf({ text }: Line): readonly string[] {
  const [, heading] = /^#+ (.*)/.exec(text.toLowerCase()) ?? []
  return heading === undefined ? [] : [heading.replaceAll(/[^\w -]/g, '').replaceAll(' ', '-')]
}
