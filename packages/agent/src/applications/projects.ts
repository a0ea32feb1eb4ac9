/**
 * Names an application after its script, or after the project that contains the script.
 *
 * @module
 */

import { posix } from 'node:path'
import { fieldOf, tryJson } from '@rollcall/runtime'
import type { ProcessFiles } from './process-files.ts'
import { firstSpecific, isLauncher, isSpecific, joined, withRole, withoutVersion } from './words.ts'

/** The facts about a process that the naming rules of a language can use. */
export interface Launch {
  /** The arguments after the interpreter. */
  readonly args: readonly string[]
  readonly files: ProcessFiles
  /** The files in which a project of this language states its name. */
  readonly manifests: readonly string[]
}

/** A subfolder of these folders is named after a user or a release, not after an application. */
const HOMES = /^\/(?:var\/|usr\/|export\/)?home$/
const RELEASES = /^(?:releases|versions|deployments|builds|revisions)$/

/** Each subfolder of these folders is one of several applications in a project. */
const MEMBERS = /^(?:apps|services|packages)$/

const FOLDERS_MAX = 16

/** Returns the name of a file without its folders and extension. */
export function stemOf(path: string): string {
  return posix.basename(path).replace(/\.[a-z]{1,5}$/, '')
}

/**
 * Returns the name of a script. For a generic name such as `index.js`, returns the project's name.
 */
export function nameOfScript(path: string, launch: Launch): string | undefined {
  const stem = stemOf(path)
  if (isLauncher(stem)) return nameOfProject('.', launch)
  if (launch.files.kind(path) === 'folder') return nameOfProject(path, launch)
  if (isSpecific(stem)) return withoutVersion(stem)
  return withRole(nameOfProject(posix.dirname(launch.files.resolve(path)), launch), [stem])
}

/** Returns the name in the nearest manifest, or else the nearest folder name that is specific. */
export function nameOfProject(path: string, launch: Launch): string | undefined {
  const passed: string[] = []
  for (const folder of foldersFrom(launch.files.resolve(path))) {
    const stated = statedName(folder, launch)
    if (stated !== undefined) return withMember(stated, passed)
    const isRelease = RELEASES.test(posix.basename(posix.dirname(folder)))
    if (!isRelease) passed.push(posix.basename(folder))
  }
  return firstSpecific(passed)
}

/** Returns the name that a manifest in this folder states, if it is specific. */
export function statedName(folder: string, { files, manifests }: Launch): string | undefined {
  for (const manifest of manifests) {
    const text = files.text(posix.join(folder, manifest)) ?? ''
    const name = manifest.endsWith('.json') ? fieldOf(tryJson(text), 'name') : tomlName(text)
    // The scope is needed to identify `@shop/api`, but not to identify `@acme/orders`.
    const words = typeof name === 'string' ? name.replace(/^@/, '').split('/').reverse() : []
    const specific = firstSpecific(words)
    if (specific !== undefined) return specific
  }
  return undefined
}

function tomlName(text: string): string | undefined {
  const table = text.split(/^\[/m).find((part) => /^(?:project|tool\.poetry)\]/.test(part))
  return /^name *= *["']([\w.-]+)["']/m.exec(table ?? '')?.[1]
}

/** Lists a folder and its parents, up to a home folder or the root. */
function foldersFrom(path: string): string[] {
  const folders: string[] = []
  for (let folder = path; folder !== '/'; folder = posix.dirname(folder)) {
    if (HOMES.test(posix.dirname(folder)) || folders.length === FOLDERS_MAX) break
    folders.push(folder)
  }
  return folders
}

/**
 * Appends the name of the application within a project, so that `shop/orders/index.js` and
 * `shop/dist/apps/billing/main.js` get different names.
 */
function withMember(project: string, passed: readonly string[]): string | undefined {
  const member = passed.find((folder, at) => {
    const parent = passed[at + 1]
    return isSpecific(folder) && (parent === undefined || MEMBERS.test(parent))
  })
  return member === undefined ? withRole(project, passed) : joined(project, withoutVersion(member))
}
