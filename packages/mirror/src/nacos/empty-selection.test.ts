import { RegistryError } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { emptySelectionWarnings } from './empty-selection.ts'

const V3 = '/v3/admin/core/namespace/list'
const V1 = '/v1/console/namespaces'
const ORIGINAL = { service: 'SHOP@@a', id: 'h:1', place: '', status: '', metadata: {}, fields: {} }
const COPY = { ...ORIGINAL, metadata: { 'rollcall-mirror': 'to-nacos 1' } }

/** A Nacos that lists the namespace `dev`, with the id `7f3a`, only at this path. */
function listingAt(listPath: string) {
  const send = (_method: string, path: string) => {
    if (path !== listPath) return Promise.reject(new RegistryError('unavailable', 'No.'))
    const text = JSON.stringify({ data: [{ namespace: '7f3a', namespaceShowName: 'dev' }] })
    return Promise.resolve({ url: '', status: 200, text, header: () => undefined })
  }
  return { send }
}

test.each([
  ['dev', V3, [], [/no namespace with the id "dev".* give --namespace 7f3a\.$/]],
  ['dev', V1, [COPY], [/give --namespace 7f3a/]],
  ['dve', V3, [], [/no namespace with the id "dve".* not the name/]],
  ['dev', 'no path', [], [/nothing to copy in the namespace "dev".* not the name/]],
  ['7f3a', V3, [], []],
  ['public', V3, [], []],
  ['never-created', V3, [ORIGINAL], []],
])('checks the namespace %s with the list at %s', async (...row) => {
  const [namespace, path, hosts, patterns] = row
  const selection = { endpoint: listingAt(path), namespace, groups: undefined }

  const warnings = await emptySelectionWarnings(selection, hosts)

  expect(warnings).toEqual(patterns.map((pattern) => expect.stringMatching(pattern) as string))
})

test('names each group without instances', async () => {
  const selection = { endpoint: listingAt(V3), namespace: '7f3a', groups: ['SHOP', 'shop'] }

  expect(await emptySelectionWarnings(selection, [ORIGINAL])).toEqual([
    expect.stringContaining('the group "shop" of the namespace "7f3a"'),
  ])
})
