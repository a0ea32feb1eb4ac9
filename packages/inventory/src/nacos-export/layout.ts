/**
 * Which files of an archive are configurations. Nacos writes each as `GROUP/DATA_ID`, and people
 * who pack them again add folders and files. Pure.
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol'

/**
 * In the second of Nacos' two export formats, this file lists the configurations with their types.
 */
export const METADATA_FILE = '.metadata.yml'
/** In the first export format, this file has only application names, which keys do not store. */
const APPLICATIONS_FILE = '.meta.yml'
const OF_THE_SYSTEM =
  /(?:^|\/)(?:(?:__MACOSX|\.git|\.svn|\.idea|\.vscode)\/|(?:\.DS_Store|\._[^/]*|Thumbs\.db|desktop\.ini)$)/

export interface Configuration {
  readonly group: string
  readonly dataId: string
  readonly type?: string | undefined
}

export interface SkippedFile {
  readonly path: string
  readonly reason: string
}

export interface Layout {
  /** By their paths in the archive. */
  readonly configurations: ReadonlyMap<string, Configuration>
  readonly skipped: readonly SkippedFile[]
}

/** Whether an operating system or an editor has added the file. */
export function isOfTheSystem(path: string): boolean {
  return OF_THE_SYSTEM.test(path)
}

/** Returns the folder that contains the groups: empty, or with a slash at its end. */
export function rootOf(paths: readonly string[], name: string): string {
  const marked = paths.filter((path) => isMetadata(path.slice(path.lastIndexOf('/') + 1)))
  const roots = new Set(marked.map((path) => path.replace(/[^/]+$/, '')))
  if (roots.has('')) return ''
  const [first, second] = roots
  if (second === undefined) return first ?? wrapperOf(paths, name)
  throw invalidArgument(
    `${name} contains several exports, such as ${JSON.stringify(first)} and ${JSON.stringify(second)}. Pack and import each export separately, into its own namespace.`,
  )
}

/**
 * Maps the files to configurations. `listed` is the content of `METADATA_FILE`, or undefined for
 * the first export format. Like Nacos, this skips unlisted files, and list entries without a file.
 */
export function layoutOf(
  paths: readonly string[],
  root: string,
  listed: readonly Configuration[] | undefined,
): Layout {
  // macOS stores a letter with an accent as two characters.
  const lacking = new Map(listed?.map((one) => [`${one.group}/${one.dataId}`.normalize(), one]))
  const configurations = new Map<string, Configuration>()
  const skipped: SkippedFile[] = []
  for (const path of paths) {
    const inner = path.startsWith(root) ? path.slice(root.length) : ''
    if (isMetadata(inner)) continue
    const [group = '', dataId, ...deeper] = inner.split('/')
    const entry = lacking.get(inner.normalize())
    lacking.delete(inner.normalize())
    if (entry) configurations.set(path, entry)
    else if (dataId === undefined || deeper.length > 0) {
      skipped.push({ path, reason: `its path is not ${root}GROUP/DATA_ID` })
    } else if (listed) skipped.push({ path, reason: `${METADATA_FILE} does not list it` })
    else configurations.set(path, { group, dataId })
  }
  for (const path of lacking.keys()) {
    skipped.push({ path: root + path, reason: `${METADATA_FILE} lists it, but it has no file` })
  }
  return { configurations, skipped }
}

function isMetadata(file: string): boolean {
  return file === METADATA_FILE || file === APPLICATIONS_FILE
}

/**
 * Returns the folders that merely wrap the export. A folder that contains all files is a wrapper,
 * not a group, if most of its files are in subfolders.
 */
function wrapperOf(paths: readonly string[], name: string): string {
  let root = ''
  for (;;) {
    const folder = root + (/^[^/]+\//.exec(paths[0]?.slice(root.length) ?? '')?.[0] ?? '')
    if (folder === root || !paths.every((path) => path.startsWith(folder))) return root
    const deeper = paths.filter((path) => path.includes('/', folder.length)).length
    if (deeper * 2 < paths.length) return root
    if (deeper * 2 === paths.length) {
      throw invalidArgument(
        `${name} does not show whether ${JSON.stringify(folder)} is a group. Pack only the folders of the groups, with their files.`,
      )
    }
    root = folder
  }
}
