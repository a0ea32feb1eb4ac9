/**
 * Steps that the tests with proxies and Prometheus share.
 *
 * @module
 */

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT, until, type Child } from '@rollcall/runtime/testing'
import { expect } from 'vitest'
import type { Machine } from './machine.ts'
import { debianPackage } from './programs.ts'

const LIBRARIES = ['liblua5.3-0', 'libopentracing-c-wrapper0', 'libopentracing1']

/** Returns the first block of a language in a page of the manual. */
export function inManual(page: string, language: string): string {
  const text = readFileSync(join(ROOT, 'docs', page), 'utf8')
  const block = new RegExp(`^\`\`\`${language}\\n(.*?)^\`\`\``, 'ms').exec(text)?.[1]
  if (block === undefined) throw new Error(`docs/${page} has no block of ${language}.`)
  return block
}

export async function startHaproxy(machine: Machine, config: string): Promise<Child> {
  const haproxy = await debianPackage('haproxy', LIBRARIES)
  const libraries = `usr/lib/${process.arch === 'arm64' ? 'aarch64' : 'x86_64'}-linux-gnu`
  return machine.start([join(haproxy, 'usr/sbin/haproxy'), '-db', '-f', config], {
    LD_LIBRARY_PATH: join(haproxy, libraries),
  })
}

/** Waits until `read` returns what is expected, and fails with the difference. */
export async function becomes(
  read: () => Promise<unknown>,
  expected: unknown,
  withinMs = 60_000,
): Promise<void> {
  const isThere = async () => {
    expect(await read()).toEqual(expected)
    return true
  }
  await until('the answer is as expected', isThere, { withinMs })
}

/** Returns the values of a query to the Prometheus of a machine, each by the values of some of its labels. */
export async function series(
  machine: Machine,
  query: string,
  ...labels: readonly string[]
): Promise<object> {
  const text = await machine.get(
    `http://127.0.0.1:9090/api/v1/query?query=${encodeURIComponent(query)}`,
  )
  type Sample = { metric: Record<string, string>; value: [number, string] }
  const { result } = (JSON.parse(text) as { data: { result: Sample[] } }).data
  return Object.fromEntries(
    result.map(({ metric, value }) => [labels.map((name) => metric[name]).join(' '), value[1]]),
  )
}
