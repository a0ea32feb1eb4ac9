/**
 * `rollcall ns`: shows and changes the tree of namespaces.
 *
 * @module
 */

import { Option, type Command } from 'commander'
import {
  doubtText,
  hasCode,
  invalidArgument,
  KIND_WORDS,
  namespaceDoubt,
  paddingDoubt,
  present,
  RegistryError,
  type Namespace,
  type NamespacePatch,
  type NamespaceTree,
} from '@rollcall/protocol'
import { openCall, setAction, setRead, type Call, type Read } from '../../action.ts'
import { withClientOptions, type ClientFlags } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { tableLines } from '../../io/output.ts'
import { pathOf, pathText, splitPath } from '../../options/namespace-path.ts'
import { ifRevisionOption, numberOption } from '../../options/numbers.ts'
import { addNsWatch } from './ns-watch.ts'

interface TreeFlags {
  readonly depth: number
}

interface CreateFlags extends ClientFlags {
  readonly kind: keyof typeof KINDS
  readonly match?: string
  readonly comment?: string
}

interface SetFlags extends ClientFlags {
  readonly kind?: keyof typeof KINDS
  /** False for `--no-match`, which removes the pattern. */
  readonly match?: string | false
  readonly comment?: string
  readonly ifRevision?: number
}

type Listed = Omit<NamespaceTree, 'children'>

const LISTINGS = {
  list: 'list the namespaces below a namespace, by their paths',
  tree: 'print a namespace and its descendants as a tree',
} as const

const KINDS = { leaf: 'leaf', branch: 'inner', inner: 'inner' } as const
const MATCH = 'new machines whose hostname matches are placed in this leaf'

/**
 * A depth that covers any tree. The registry rejects a read that would return too many namespaces.
 */
const WHOLE_TREE = 64
const INDENT = '  '
const HEADINGS = ['NAMESPACE', 'KIND', 'RESOURCES', 'HOSTNAME PATTERN', 'COMMENT']

export function addNs(program: Command, context: CommandContext): void {
  const ns = program
    .command('ns')
    .description(
      'manage the namespace tree, whose branches contain namespaces and whose leaves contain resources',
    )
  addListing(ns, 'list', context)
  addListing(ns, 'tree', context)
  addGet(ns, context)
  addCreate(ns, context)
  addSet(ns, context)
  addMove(ns, context)
  addDelete(ns, context)
  addNsWatch(ns, context)
}

function addListing(ns: Command, kind: keyof typeof LISTINGS, context: CommandContext): void {
  const command = ns
    .command(kind)
    .description(LISTINGS[kind])
    .argument('[path]', 'such as shop/db; default: the root', '/')
    .addOption(
      numberOption('--depth <LEVELS>', 'how many levels below the namespace to print').default(
        WHOLE_TREE,
      ),
    )
  setRead(command, context, async (read: Read<TreeFlags>, path: string) => {
    const options = { depth: read.flags.depth, ...read.freshness }
    const tree = await read.client.namespaces.get(pathOf(path), options)
    if (!tree) throw namespaceNotFound(path)
    const isTree = kind === 'tree'
    const namespaces = allBelow(tree)
    read.print(isTree ? tree : { namespaces }, () => {
      const rows = isTree
        ? treeRows(tree, '')
        : namespaces.map((one) => namespaceRow(one.path, one))
      return tableLines(HEADINGS, rows, read.io)
    })
  })
}

function addGet(ns: Command, context: CommandContext): void {
  const command = ns
    .command('get')
    .description('show one namespace')
    .argument('<path>', 'such as shop/db; / is the root')
  setRead(command, context, async ({ client, freshness, print }: Read, path: string) => {
    const { namespaces } = client
    const found = await namespaces.get(pathOf(path), { depth: 1, ...freshness })
    if (!found) throw namespaceNotFound(path)
    print(found, () => detailLines(found))
  })
}

function addCreate(ns: Command, context: CommandContext): void {
  const command = ns
    .command('create')
    .description('create a namespace; its parent must be a branch, or an empty leaf')
    .argument('<path>', 'such as shop/db')
    .addOption(kindOption().default('leaf'))
    .option('--match <PATTERN>', MATCH)
    .option('--comment <TEXT>', 'a free-text comment')
  withClientOptions(command).action(async (path: string, flags: CreateFlags) => {
    const { parent, name } = splitPath(path)
    await using call = await openCall(flags, context)
    const { kind, match, comment } = flags
    const created = await call.client.namespaces
      .create(parent, {
        name,
        kind: KINDS[kind],
        ...present({ match, comment }),
      })
      .catch(suggestingName(name))
    warnOfPadding(call, match)
    const done = `Created ${created.path} (${KIND_WORDS[created.kind]}) at revision ${created.revision}.`
    call.print(created, done)
  })
}

function kindOption(): Option {
  const meaning =
    'a leaf contains resources, and a branch contains namespaces; inner is another name for branch'
  return new Option('--kind <KIND>', meaning).choices(Object.keys(KINDS))
}

function addSet(ns: Command, context: CommandContext): void {
  const command = ns
    .command('set')
    .description(
      'change the hostname pattern or comment of a namespace, or its kind if it is empty',
    )
    .argument('<path>')
    .addOption(kindOption())
    .option('--match <PATTERN>', MATCH)
    .option('--no-match', 'remove the pattern, so that no machine registers here automatically')
    .option('--comment <TEXT>', 'a free-text comment')
    .addOption(ifRevisionOption('the namespace has this revision'))
  withClientOptions(command).action(async (path: string, flags: SetFlags) => {
    const { comment, ifRevision } = flags
    const match = flags.match === false ? null : flags.match
    const kind = flags.kind && KINDS[flags.kind]
    if (kind === undefined && match === undefined && comment === undefined) {
      throw invalidArgument('Give at least one of --kind, --match, --no-match and --comment.')
    }
    await using call = await openCall(flags, context)
    await change(call, path, present({ kind, match, comment, ifRevision }))
  })
}

function addMove(ns: Command, context: CommandContext): void {
  const command = ns
    .command('move')
    .description('rename a namespace or move it to another parent, with its descendants')
    .argument('<path>', 'the current path')
    .argument('<newPath>', 'the new path, including the name')
  withClientOptions(command).action(async (path: string, newPath: string, flags: ClientFlags) => {
    const from = splitPath(path)
    const to = splitPath(newPath)
    const patch = {
      ...(to.name !== from.name && { name: to.name }),
      ...(to.parent !== from.parent && { parent: to.parent }),
    }
    await using call = await openCall(flags, context)
    await change(call, path, patch)
  })
}

async function change(call: Call, path: string, patch: NamespacePatch): Promise<void> {
  const changed = await call.client.namespaces
    .change(pathOf(path), patch)
    .catch(suggestingName(patch.name))
  warnOfPadding(call, patch.match)
  const isElsewhere = changed.path !== pathOf(path)
  const done = isElsewhere ? `Moved ${pathOf(path)} to ${changed.path}` : `Changed ${changed.path}`
  call.print(changed, `${done} at revision ${changed.revision}.`)
}

/** Returns an error handler that adds the valid spelling if the node has refused the name. */
function suggestingName(name = ''): (error: unknown) => never {
  return (error) => {
    const doubt = namespaceDoubt(name)
    if (doubt?.suggestion === undefined || !hasCode(error, 'invalid_argument')) throw error
    const reason = `must be a name of lowercase letters of any script, digits and dashes, such as "${doubt.suggestion}", not "${name}"`
    throw invalidArgument(`The name ${reason}.`, { ...error.details, reason })
  }
}

function warnOfPadding({ warn }: Call, pattern: string | null | undefined): void {
  if (!pattern) return
  const doubt = paddingDoubt(pattern)
  if (doubt) warn(doubtText('The hostname pattern', pattern, doubt))
}

function addDelete(ns: Command, context: CommandContext): void {
  const command = ns
    .command('delete')
    .description('delete a namespace that holds neither namespaces nor machines')
    .argument('<path>')
  setAction(command, context, async ({ client, print }: Call, path: string) => {
    const { deleted, revision } = await client.namespaces.delete(pathOf(path))
    if (!deleted) throw namespaceNotFound(path)
    const done = `Deleted ${pathOf(path)}.`
    print({ deleted: pathOf(path), revision }, done)
  })
}

function allBelow(tree: NamespaceTree): Listed[] {
  return tree.children.flatMap((child) => {
    const { children: _, ...namespace } = child
    return [namespace, ...allBelow(child)]
  })
}

function treeRows(tree: NamespaceTree, indent: string): string[][] {
  const row = namespaceRow(`${indent}${tree.name}`, tree)
  return [row, ...tree.children.flatMap((child) => treeRows(child, indent + INDENT))]
}

function namespaceRow(label: string, { kind, resources, match, comment }: Listed): string[] {
  return [label, KIND_WORDS[kind], countsText(resources), match ?? '-', comment || '-']
}

function detailLines(namespace: NamespaceTree): string[] {
  const { id, path, kind, match, comment, revision, resources, children } = namespace
  return [
    `${pathText(path)} (${KIND_WORDS[kind]}), id ${id}, revision ${revision}`,
    ...(comment === '' ? [] : [`comment    ${comment}`]),
    ...(match === null ? [] : [`hostnames  ${match}`]),
    `${kind === 'leaf' ? 'resources ' : 'templates '} ${countsText(resources)}`,
    ...(kind === 'leaf' ? [] : [`namespaces ${namesText(children)}`]),
  ]
}

function countsText(counts: Readonly<Record<string, number>>): string {
  const names = Object.keys(counts).sort()
  return names.map((name) => `${name}:${counts[name]}`).join(',') || '-'
}

function namesText(children: readonly Namespace[]): string {
  return children.map(({ name }) => name).join(' ') || '-'
}

function namespaceNotFound(path: string): RegistryError {
  const message = `There is no namespace "${pathOf(path)}".`
  return new RegistryError('namespace_not_found', message, { details: { path: pathOf(path) } })
}
