import { Type } from 'typebox'
import { ResourceType, ResourceTypeList, TypeBody } from '../resources/resource-type.ts'
import {
  AgentRuleList,
  BatchAnswer,
  BatchBody,
  BatchCheck,
  NewResource,
  PlacementAnswer,
  PlacementBody,
  ReplaceAnswer,
  ReplaceBody,
  Resource,
  ResourceList,
  ResourcePatch,
  ResourceRows,
  SearchAnswer,
  TransferAnswer,
  TransferBody,
} from '../resources/resource.ts'
import { SEARCH_MODES } from '../resources/search-conditions.ts'
import { Field, Optional } from '../schemas.ts'
import { Name } from '../services/instance.ts'
import { FRESHNESS, PAGING, switchFor } from './parameters.ts'
import { CHANGE_HEADERS } from './resource-changes.ts'
import type { Routes } from './route.ts'

const params = {
  type: Type.String({
    minLength: 1,
    description: 'machine, collect, alarm, deploy, or a type of your own.',
  }),
}
const withId = { ...params, id: Type.String({ minLength: 1 }) }

const template = switchFor(
  'address the templates that a branch copies to new namespaces, instead of resources',
)
const IN_ONE = { ns: Field.String('The path of the namespace. Required.'), template }
const IN_ONE_OR_ALL = {
  ns: Optional.String(
    'Only this namespace, without the namespaces below it. Default: all namespaces that contain the id.',
  ),
  template,
}
const SUBTREE = Optional.String(
  'Only this namespace and the namespaces below it. Default: the root.',
)

/** One resource if the request names a namespace. Otherwise a list, since several may contain the same id. */
const OneOrAll = Type.Union([Resource, ResourceRows])

const READ = { needs: 'read namespaces', params } as const
const WRITE = { needs: 'write namespaces', isKeyed: true, params } as const
const CHANGE = { ...WRITE, headers: CHANGE_HEADERS } as const
const TRANSFER = {
  ...CHANGE,
  body: TransferBody,
  answers: { 200: TransferAnswer },
  errors: ['resource_not_found', 'already_exists'],
} as const
const ADD_ERRORS = [
  'namespace_not_found',
  'invalid_parent',
  'already_exists',
  'schema_violation',
] as const

const ns = 'databases'
const machine = { type: 'machine' }
const collect = { type: 'collect' }
const addition = { add: { ns, properties: { name: 'memory' } } }

export const RESOURCE_ROUTES = {
  'PUT /types/{type}': {
    id: 'putType',
    summary: 'Set the primary key and the schema of a resource type',
    description:
      'The primary key and the schema together are the *description* of the type. If the type had no description, the node answers 201 with the header `Location`. The request returns `schema_violation` if existing resources do not match the schema, `already_exists` if two of them would have the same primary key, and `limit_exceeded` if the primary key of more than 2,000 resources would change.',
    ...WRITE,
    needs: 'write operator',
    body: TypeBody,
    answers: { 200: ResourceType, 201: ResourceType },
    errors: ['schema_violation', 'already_exists'],
    example: {
      path: { type: 'rack' },
      body: { primaryKey: 'name', schema: { required: ['row'] } },
    },
  },
  'GET /types/{type}': {
    id: 'getType',
    summary: 'The primary key and the schema of a resource type',
    description:
      '`primaryKey` and `schema` are null if the type does not have them. The type must be built in, or have a description.',
    ...READ,
    query: FRESHNESS,
    answers: { 200: ResourceType },
    errors: ['resource_not_found'],
    example: { path: machine },
  },
  'GET /types': {
    id: 'listTypes',
    summary: 'Built-in resource types and types with a description, by name',
    needs: 'read namespaces',
    query: { ...PAGING, ...FRESHNESS },
    answers: { 200: ResourceTypeList },
  },
  'DELETE /types/{type}': {
    id: 'deleteType',
    summary: 'Delete the description of a resource type and keep its resources',
    description:
      'Afterwards the resources no longer need a primary key. The request returns `limit_exceeded` if more than 2,000 resources have a primary key.',
    ...WRITE,
    needs: 'write operator',
    answers: { 204: null },
    errors: ['resource_not_found'],
    example: { path: { type: 'rack' } },
  },
  'POST /resources/{type}': {
    id: 'addResource',
    summary: 'Add a resource',
    description:
      'The header `Location` contains the URL of the new resource. The request returns `invalid_parent` if the namespace is not a leaf, and `already_exists` if the namespace already contains the id or the primary key.',
    ...CHANGE,
    query: IN_ONE,
    body: NewResource,
    answers: { 201: Resource },
    errors: ADD_ERRORS,
    example: {
      path: machine,
      query: `ns=${ns}`,
      body: { id: 'm-1', properties: { hostname: 'db-1', rack: 'r7' } },
    },
  },
  'GET /resources/{type}': {
    id: 'listResources',
    summary: 'Resources of a type in a namespace and the namespaces below it',
    description:
      'The resources are sorted by namespace and key. Each resource appears once, unless it is moved or renamed between two pages: then it may appear twice or not at all.',
    ...READ,
    query: { ns: SUBTREE, template, ...PAGING, ...FRESHNESS },
    answers: { 200: ResourceList },
    errors: ['namespace_not_found'],
    example: { path: machine, query: `ns=${ns}&limit=50` },
  },
  'GET /resources/{type}/{id}': {
    id: 'getResource',
    summary: 'A resource, from one namespace or from all that contain it',
    description: 'Without `ns`, the answer is a list with one entry for each namespace.',
    ...READ,
    params: withId,
    query: { ...IN_ONE_OR_ALL, ...FRESHNESS },
    answers: { 200: OneOrAll },
    errors: ['namespace_not_found', 'resource_not_found'],
    example: { path: { ...machine, id: 'm-1' }, query: `ns=${ns}` },
  },
  'PATCH /resources/{type}/{id}': {
    id: 'mergeResource',
    summary: 'Merge properties into a resource, in one namespace or in all that contain it',
    description: 'The answer has the same form as the answer of `GET` on this path.',
    ...CHANGE,
    params: withId,
    query: IN_ONE_OR_ALL,
    body: ResourcePatch,
    answers: { 200: OneOrAll },
    errors: ['resource_not_found', 'already_exists', 'schema_violation', 'revision_conflict'],
    example: { path: { ...machine, id: 'm-1' }, body: { properties: { rack: null, os: 'linux' } } },
  },
  'PUT /resources/{type}': {
    id: 'replaceResources',
    summary: 'Replace all resources of a type in a namespace',
    description:
      'Resources that have an id in the request keep that id. One request may add, change and delete at most 4,000 resources in total. In a type without a primary key, a resource without an id is added, and the stored one is deleted, so it counts twice.',
    ...CHANGE,
    query: IN_ONE,
    body: ReplaceBody,
    answers: { 200: ReplaceAnswer },
    errors: [...ADD_ERRORS, 'revision_conflict'],
    example: {
      path: collect,
      query: `ns=${ns}`,
      body: { resources: [{ id: 'c-1', properties: { name: 'cpu', interval: '10' } }] },
    },
  },
  'POST /resources/{type}/batch': {
    id: 'batchResources',
    summary: 'Add, update and delete up to 4,000 resources in one transaction',
    description:
      'An operation can change the result of an earlier operation. A change of a primary key counts as two operations.',
    ...CHANGE,
    query: { template },
    body: BatchBody,
    answers: { 200: BatchAnswer },
    errors: [...ADD_ERRORS, 'resource_not_found', 'revision_conflict'],
    example: {
      path: collect,
      body: { ops: [addition, { update: { ns, id: 'c-1', properties: { interval: '30' } } }] },
    },
  },
  'POST /resources/{type}/check': {
    id: 'checkResources',
    summary: 'List the operations that a batch would reject, without writing',
    description:
      'The node skips a rejected operation and checks the next one. The caller only needs the right to read some namespace. If the caller lacks the right to write, this is reported as a problem of the affected operation. A batch that is too large as a whole gets `limit_exceeded`.',
    ...READ,
    body: BatchBody,
    answers: { 200: BatchCheck },
    example: { path: collect, body: { ops: [addition] } },
  },
  'POST /placements': {
    id: 'findPlacements',
    summary: 'Find the leaves in which new machines would be registered, without writing',
    needs: 'read namespaces',
    body: PlacementBody,
    answers: { 200: PlacementAnswer },
    example: { body: { hostnames: ['db-7', 'web-9'] } },
  },
  'POST /resources/{type}/move': {
    id: 'moveResources',
    summary: 'Move resources to another namespace; they keep their ids',
    description:
      'The node moves nothing if a resource is missing, or its primary key exists in the target.',
    ...TRANSFER,
    example: { path: machine, body: { from: ns, to: 'pool', ids: ['m-1'] } },
  },
  'POST /resources/{type}/copy': {
    id: 'copyResources',
    summary: 'Copy resources to another namespace; the copies get new ids',
    description: 'As with a move, the node copies either all resources or none.',
    ...TRANSFER,
    example: { path: collect, body: { from: ns, to: 'pool', ids: ['c-1'] } },
  },
  'GET /search': {
    id: 'searchResources',
    summary: 'Search resources by the values of their properties',
    description: `Send \`q\`, or \`key\` with \`value\`; [conditions](../use/namespaces.md#search) in \`where\` can be combined with these parameters, or used alone.

All searches return hits in the same fixed order, on every node and after a restart. So a \`cursor\` stays valid, and a resource that matches throughout the search appears once, whatever is added, renamed or deleted in between. A page may be shorter than \`limit\` although \`next\` is not null.

An invalid expression or condition returns \`invalid_argument\`. More than 16 conditions, an expression of more than 512 characters or 1,000 instructions, a value of more than 4,096 characters, and a search of more than ten seconds return \`limit_exceeded\`. \`unavailable\` means that too many long searches are waiting, or that the node is indexing many changes, such as after a start.

A regular expression skips values that are too long for it. The maximum length in characters is one million divided by the number of instructions of the compiled expression.`,
    needs: 'read namespaces',
    query: {
      type: Optional.String({ minLength: 1, description: 'Default: all types.' }),
      ns: SUBTREE,
      q: Optional.String('The text to search for in every property and in the id.'),
      key: Optional.String({
        minLength: 1,
        description: 'The property to search in; `_id` is the id.',
      }),
      value: Optional.String('The text to search for in the property `key`.'),
      mode: Optional.Enum([...SEARCH_MODES], {
        description: 'Default exact. regex: an RE2 expression that matches anywhere in the value.',
      }),
      where: Type.Optional(
        Type.Union([Type.String(), Type.Array(Type.String())], {
          description:
            '`KEY=VALUE`, `KEY^=PREFIX`, `KEY*=PART` or `KEY~=REGEX`. May be repeated; all conditions must hold.',
        }),
      ),
      ...PAGING,
      ...FRESHNESS,
    },
    answers: { 200: SearchAnswer },
    errors: ['namespace_not_found', 'unavailable'],
    example: { query: 'type=machine&key=hostname&value=db-&mode=prefix' },
  },
  'GET /agent-rules': {
    id: 'listAgentRules',
    summary: 'The resources of the type agent-rule in the namespaces of a machine',
    description: `These are the [rules for the agent](../use/agent.md#rules-for-a-fleet) of the machine \`hostname\`. If there are more than 256 rules, the request returns \`limit_exceeded\`. The caller needs \`read\` on all leaves of the machine, or \`write\` on the service \`infra.machine\`. Leaves that contain the machine but are not its [primary leaves](access.md#machines) are listed in \`guests\`.`,
    needs: 'read namespaces',
    orIn: ['services'],
    query: {
      hostname: Name,
      after: Optional.String({ maxLength: 64, description: 'The `token` of an earlier answer.' }),
      ...FRESHNESS,
    },
    answers: { 200: AgentRuleList, 304: null },
    example: { query: 'hostname=db-1' },
  },
  'DELETE /resources/{type}/{id}': {
    id: 'deleteResource',
    summary: 'Delete a resource from one namespace, or from all that contain it',
    ...CHANGE,
    params: withId,
    query: IN_ONE_OR_ALL,
    answers: { 204: null },
    errors: ['resource_not_found'],
    example: { path: { ...machine, id: 'm-1' } },
  },
} satisfies Routes
