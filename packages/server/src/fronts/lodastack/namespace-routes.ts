/**
 * `/ns`: the tree of namespaces.
 *
 * @module
 */

import { checkLimit, invalidArgument } from '@rollcall/protocol'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import type { NamespaceKind, Namespaces, NamespaceTree } from '../../operations/index.ts'
import { FormFields } from '../shared/requests/form-fields.ts'
import { sendData, sendDone, saying } from './answers.ts'
import { copied } from './resources/completed.ts'
import { firstGroups } from './people/groups.ts'
import { nsOf, pathOf } from './ns.ts'

/**
 * The pattern that matches no hostname, for a namespace in which machines do not register
 * themselves.
 */
const NO_MATCH = '^$'
/** The original's router names a database after each namespace, and the length of that name is limited. */
const NS_MAX_LENGTH = 64 - 'collect.'.length

const KINDS: Readonly<Record<string, NamespaceKind>> = { '0': 'leaf', '1': 'inner' }
const TYPES: Readonly<Record<NamespaceKind, number>> = { leaf: 0, inner: 1 }

const WORDS = {
  already_exists: 'node already exist',
  invalid_parent: 'can not create node under leaf node',
  not_empty: 'not allow to be delete',
} as const

export function addNamespaceWrites(api: FastifyInstance): void {
  api.post('/ns', async (request, reply) => {
    const { namespaces } = request.operations.catalog
    const fields = new FormFields(request)
    const name = fields.required('name')
    const parent = fields.required('ns')
    const kind = KINDS[fields.text('type')]
    if (!kind) throw invalidArgument('type must be 0 (leaf) or 1.', { field: 'type' })
    checkLength(`${name}.${parent}`.length)
    const match = matchIn(fields) ?? undefined
    const comment = fields.text('comment')
    const resources = firstGroups(`${name}.${parent}`, fields, request.operations.caller)
    await namespaces
      .create(pathOf(parent, namespaces), { name, kind, match, comment, resources, copyOf: copied })
      .catch(saying(WORDS))
    return sendDone(reply)
  })

  api.put('/ns', async (request, reply) => {
    const { namespaces } = request.operations.catalog
    const fields = new FormFields(request)
    const path = pathOf(fields.text('ns'), namespaces)
    const name = fields.text('name')
    const comment = fields.text('comment')
    const match = matchIn(fields)
    if (name !== '') checkRenamed(namespaces, path, name)
    const patch = {
      ...(name !== '' && { name }),
      ...(comment !== '' && { comment }),
      ...(match !== undefined && { match }),
    }
    await namespaces.change(path, patch).catch(saying(WORDS))
    return sendDone(reply)
  })

  api.delete('/ns', async (request, reply) => {
    const { namespaces } = request.operations.catalog
    const path = pathOf(new FormFields(request).text('ns'), namespaces)
    await namespaces.delete(path).catch(saying(WORDS))
    return sendDone(reply)
  })
}

/** Answers with the subtree of a namespace, or with `format=list` with the names of its leaves. */
export function getNamespaces(request: FastifyRequest, reply: FastifyReply): FastifyReply {
  const { namespaces } = request.operations.catalog
  const fields = new FormFields(request)
  const ns = fields.text('ns')
  const path = ns === '' ? '' : pathOf(ns, namespaces)
  if (fields.text('format') === 'list') return sendData(reply, leavesBelow(namespaces, path))
  return sendData(reply, presentTree(namespaces, namespaces.tree(path, Infinity)))
}

function leavesBelow(namespaces: Namespaces, path: string): string[] {
  const leaves: string[] = []
  for (const namespace of namespaces.below(path)) {
    if (namespace.kind === 'leaf') leaves.push(nsOf(namespace.path, namespaces))
  }
  return leaves
}

function presentTree(namespaces: Namespaces, tree: NamespaceTree): object {
  const { id, path, name, comment, kind, match, children } = tree
  return {
    children: children.map((child) => presentTree(namespaces, child)),
    id,
    name: path === '' ? namespaces.rootName : name,
    comment,
    type: TYPES[kind],
    machinereg: match ?? NO_MATCH,
  }
}

/**
 * Reads the pattern that selects the machines that register themselves. The original server's code
 * calls the field `machinereg`, and its documentation `matchreg`. Returns null for no machines, and
 * undefined if the field is absent.
 */
function matchIn(fields: FormFields): string | null | undefined {
  const match = fields.text('machinereg') || fields.text('matchreg')
  if (match === '') return undefined
  return match === NO_MATCH ? null : match
}

/**
 * Checks the length limit for a rename. A longer name also makes the full names of all descendants
 * longer.
 */
function checkRenamed(namespaces: Namespaces, path: string, name: string): void {
  const more = name.length - namespaces.get(path).name.length
  if (more <= 0) return
  for (const below of namespaces.below(path)) {
    checkLength(nsOf(below.path, namespaces).length + more)
  }
}

function checkLength(characters: number): void {
  checkLimit('ns characters', NS_MAX_LENGTH, characters)
}
