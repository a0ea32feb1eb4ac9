import { expect, test } from 'vitest'
import { releaseSteps } from './steps.ts'
import { provideTools, toolsFor, type Tool } from './tools.ts'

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

test('only the versions of the pending steps are downloaded or built', () => {
  const steps = releaseSteps([]).filter(({ name }) => ['test', 'node/24'].includes(name))
  const versions = toolsFor(steps).filter(({ name }) => /^(node|etcd)-/.test(name))
  expect(versions).toMatchObject([
    { name: 'node-26', neededBy: ['test'] },
    { name: 'etcd-3.6', neededBy: ['test', 'node'] },
    { name: 'node-24', neededBy: ['node'] },
  ])
})
