import { once } from 'node:events'
import { RegistryError } from '@rollcall/protocol'
import { silentLog } from '@rollcall/runtime'
import { FakeClock, until } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { WebSocket } from 'ws'
import { NodeShares } from '../../bridges/index.ts'
import { issueCertificate } from '../../security/index.ts'
import { createHandles } from '../../telemetry/metrics/all-metrics.ts'
import { setUpApp } from '../../testing/index.ts'
import { QUESTION_PATH } from './constants.ts'
import { NodeQuestions, type NodeQuestionsOptions } from './node-questions.ts'

const secret = 'the secret of this cluster'
const issued = await issueCertificate(secret, ['127.0.0.1'])
const certificate = () => Promise.resolve(issued)

type Rule = Partial<NodeQuestionsOptions>

/** The nodes `a` and `b`, which answer with their names. Only `b` listens. */
async function startPair(ruleOfA: Rule, ruleOfB: Rule = ruleOfA) {
  const clock = new FakeClock()
  const members: { id: string; address: string }[] = []
  const asked: string[] = []
  const create = (node: string, rule: Rule) => {
    const questions = new NodeQuestions({
      listener: { identity: () => ({ node, zone: 'z1', inc: 1, address: '', version: 5 }) },
      secret: undefined,
      isSecretRequired: false,
      metrics: createHandles(),
      log: silentLog,
      clock,
      ...rule,
    })
    const live = ['a', 'b'].map((id) => ({ id, machine: 'here', isStale: false }))
    const cluster = { members: () => members }
    const shares = new NodeShares({ node, nodes: { live }, cluster, questions })
    const topic = shares.topic('name', 1_000, async (question: string) => {
      asked.push(node)
      if (question === 'fail') throw new RegistryError('key_not_found', 'No such key.')
      if (question === 'hang' && node === 'b') await new Promise(() => {})
      return question === 'much' ? 'x'.repeat(9 << 20) : `${question} ${node}`
    })
    return { questions, shares, topic }
  }
  const [a, b] = [create('a', ruleOfA), create('b', ruleOfB)]
  const app = await setUpApp({ certificate: ruleOfB.certificate, peers: [b.questions.acceptor] })
  onTestFinished(async () => {
    b.questions.acceptor.cutOff()
    await app[Symbol.asyncDispose]()
  })
  const address = `127.0.0.1:${(await app.listen()).port}`
  members.push({ id: 'b', address }, { id: 'c', address })
  return { ...a, address, asked, clock }
}

test.each<[string, Rule, Rule?]>([
  ['without a secret', {}],
  ['with a short secret', { secret: 'short' }],
  ['with TLS', { secret, certificate }],
  [
    'while a short secret is replaced',
    { secret, oldSecret: 'short', certificate, mayFallBack: true },
    { secret: 'short' },
  ],
])('gathers the shares of all nodes %s', async (_, a, b = a) => {
  const { topic } = await startPair(a, b)
  const { answers, failures } = await topic.askAll('hello')
  expect(Object.fromEntries(answers)).toEqual({ a: 'hello a', b: 'hello b' })
  expect(failures.size).toBe(0)
})

test.each<[string, Rule, Rule]>([
  ['no secret', {}, { secret }],
  ['another secret', { secret: 'other' }, { secret }],
  ['no secret, like a node that has a token', {}, { isSecretRequired: true }],
])('does not answer a process with %s', async (_, a, b) => {
  const { topic, asked } = await startPair(a, b)
  await expect(topic.ask('b', 'hello')).rejects.toThrow(/--cluster-secret/)
  expect(asked).toEqual([])
})

test('does not answer a question without the handshake', async () => {
  const { address, asked } = await startPair({})
  const socket = new WebSocket(`ws://${address}${QUESTION_PATH}`)
  await once(socket, 'open')
  socket.send(JSON.stringify({ name: 'name', question: 'hello' }))
  await once(socket, 'close')
  expect(asked).toEqual([])
})

test('names a node that does not answer in time, and keeps the other shares', async () => {
  const { topic, asked, clock } = await startPair({})
  const gathering = topic.askAll('hang')
  await until('b is asked', () => asked.find((node) => node === 'b'))
  await clock.advance(1_000)
  const { answers, failures } = await gathering
  expect([...answers.keys()]).toEqual(['a'])
  expect(failures.get('b')).toBe('The node b is not available: it did not answer within 1000 ms.')
})

test('explains every other failure', async () => {
  const { topic, shares } = await startPair({})
  await expect(topic.ask('b', 'fail')).rejects.toMatchObject({ code: 'key_not_found' })
  await expect(topic.ask('b', 'much')).rejects.toMatchObject({ code: 'unavailable' })
  await expect(topic.ask('c', 'hello')).rejects.toThrow('another node has its address')
  await expect(topic.ask('d', 'hello')).rejects.toThrow('has left the cluster')
  const newer = shares.topic('newer', 1_000, () => 1)
  await expect(newer.ask('b', null)).rejects.toThrow('upgrade all nodes')
})
