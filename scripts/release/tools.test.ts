import { expect, test } from 'vitest'
import { provideTools, type Tool } from './tools.ts'

test('all tools of the pending steps are tried, and each missing tool is named with its advice', async () => {
  const tried: string[] = []
  const toolOf = (name: string, neededBy: Tool['neededBy'], advice?: string): Tool => ({
    name,
    neededBy,
    provide: async () => {
      tried.push(name)
      if (advice !== undefined) throw new Error(advice)
    },
  })
  const tools = [
    toolOf('mvn', ['conformance', 'guard'], 'Install Maven.'),
    toolOf('wrk', ['guard'], 'Install wrk.'),
    toolOf('etcd', ['test']),
  ]
  const missing = await provideTools(tools, new Set(['test', 'conformance']), () => {})
  expect(missing).toEqual(['Missing for conformance: mvn. Install Maven.'])
  expect(tried).toEqual(['mvn', 'etcd'])
})
