import { LIMITS } from '@rollcall/protocol'
import { afterAll, expect, test } from 'vitest'
import { setUpConsulAgent } from '../../../testing/protocols/consul-agent-harness.ts'

const t = await setUpConsulAgent()
afterAll(() => t[Symbol.asyncDispose]())

const LONGEST = 'n'.repeat(LIMITS.hostnameMaxLength)

test.for(['register', 'deregister'])('catalog/%s needs a node of this datacenter', async (verb) => {
  const put = (Node: string | undefined, query = '') =>
    t.from('10.1.0.1').put(`catalog/${verb}${query}`, { Node, Address: '10.1.0.1' })
  const refusal = { status: 400, text: expect.stringContaining('Must provide a Node of 1 to') }

  expect(await put(undefined)).toEqual(refusal)
  expect(await put(`${LONGEST}n`)).toEqual(refusal)
  expect((await put('n', '?dc=elsewhere')).status).not.toBe(200)
  expect((await put(LONGEST)).status).toBe(200)
})
