import { Type } from 'typebox'
import { ChangeId, ResourceChangeList, ResourceChangePage } from '../resources/resource-change.ts'
import { Optional } from '../schemas.ts'
import { FRESHNESS, PAGING } from './parameters.ts'
import type { Routes } from './route.ts'

const params = { id: ChangeId }

export const RESOURCE_CHANGE_ROUTES = {
  'GET /resource-changes': {
    id: 'listResourceChanges',
    summary: 'Who has changed which resources, newest first',
    description:
      'A change consists of all writes with the same header `X-Rollcall-Change`, or else of one write. The caller sees the edits in the namespaces that it may read. The values are read from the engine, so the request needs a majority. See [the history of resources](resource-history.md).',
    needs: 'read namespaces',
    query: {
      type: Optional.String({ minLength: 1, description: 'Default: all types.' }),
      name: Optional.String({
        minLength: 1,
        description:
          'Only edits of the resources with this primary key or id, in any letter case. They may be deleted.',
      }),
      ns: Optional.String('Only edits in this namespace and below it. It may be deleted.'),
      ...PAGING,
      ...FRESHNESS,
    },
    answers: { 200: ResourceChangeList },
    errors: ['unavailable'],
    example: { query: 'type=machine&name=db-1', gives: { CHANGE: 'changes.0.id' } },
  },
  'GET /resource-changes/{id}': {
    id: 'getResourceChange',
    summary: 'A change, with a page of its edits',
    needs: 'read namespaces',
    params,
    query: { ...PAGING, ...FRESHNESS },
    answers: { 200: ResourceChangePage },
    errors: ['resource_not_found', 'unavailable'],
    example: { path: { id: '$CHANGE' } },
  },
  'DELETE /resource-changes/{id}': {
    id: 'purgeResourceChange',
    summary: 'Delete the edits of a change from the history',
    description:
      'This removes a secret that was stored by mistake. The resources stay as they are, and the history keeps the time and the author of the change.',
    needs: 'write operator',
    params,
    answers: { 204: null },
    errors: ['resource_not_found'],
    example: { path: { id: '$CHANGE' } },
  },
} satisfies Routes

/** The header of the routes that write resources. */
export const CHANGE_HEADERS = Type.Object({
  'x-rollcall-change': Optional.Like(
    ChangeId,
    'The history shows all writes of a principal with the same value as one change, with this id.',
  ),
  'x-rollcall-undoes': Optional.Like(
    ChangeId,
    'The history shows the write as an undo of the change with this id.',
  ),
})
