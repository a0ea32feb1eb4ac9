/**
 * Asks the calling nodes for their shares of an answer. Only the node that calls a machine knows
 * the results, and every node must be able to show them. A node of an earlier release is no calling
 * node, so it is never asked.
 *
 * @module
 */

import { RegistryError, unlessBug, type ErrorCode, type ErrorDetails } from '@rollcall/protocol'
import type { MemberStatus } from '../../instances/index.ts'
import type { CallingNodes } from './calling-nodes.ts'

/** Carries a question to another node, which has proved to be a peer. */
export interface QuestionTransport {
  /** Throws `unavailable` if there is no answer within the time. */
  ask(question: { id: string; address: string; text: string; withinMs: number }): Promise<string>
  onQuestion(answer: (text: string) => Promise<string>): void
}

export interface NodeSharesOptions {
  /** The id of this node. */
  readonly node: string
  readonly nodes: Pick<CallingNodes, 'live'>
  readonly cluster: { members(): readonly Pick<MemberStatus, 'id' | 'address'>[] }
  readonly questions: QuestionTransport
}

export interface Shares<Answer> {
  /** By the id of the node. */
  readonly answers: ReadonlyMap<string, Answer>
  /** The nodes without an answer, each with a sentence that says why. */
  readonly failures: ReadonlyMap<string, string>
}

/** One kind of question. Questions and answers travel as JSON, of at most 8 MiB. */
export interface Topic<Question, Answer> {
  /** Asks one node, which may be this one. Throws its `RegistryError`, or `unavailable`. */
  ask(node: string, question: Question): Promise<Answer>
  /** Asks the nodes at the same time; by default all calling nodes, with this one. */
  askAll(question: Question, nodes?: Iterable<string>): Promise<Shares<Answer>>
}

type Reply =
  | { readonly answer: unknown }
  | { readonly error: { code: ErrorCode; message: string; details: ErrorDetails } }

export class NodeShares {
  readonly #options: NodeSharesOptions
  readonly #topics = new Map<string, (question: never) => unknown>()

  constructor(options: NodeSharesOptions) {
    this.#options = options
    options.questions.onQuestion(async (text) => JSON.stringify(await this.#reply(text)))
  }

  /**
   * Declares a question, and how this node answers it. `withinMs` limits the wait for other nodes.
   * Releases share the name, so a change of the question or the answer needs a new name.
   */
  topic<Question, Answer>(
    name: string,
    withinMs: number,
    answer: (question: Question) => Answer | Promise<Answer>,
  ): Topic<Question, Answer> {
    this.#topics.set(name, answer)
    const ask = async (id: string, question: Question): Promise<Answer> =>
      id === this.#options.node
        ? answer(question)
        : ((await this.#askOther(id, JSON.stringify({ name, question }), withinMs)) as Answer)
    const live = () => this.#options.nodes.live.map(({ id }) => id)
    return { ask, askAll: (question, nodes = live()) => gather(nodes, (id) => ask(id, question)) }
  }

  async #askOther(id: string, text: string, withinMs: number): Promise<unknown> {
    const { cluster, questions } = this.#options
    const address = cluster.members().find((member) => member.id === id)?.address
    if (address === undefined) {
      throw new RegistryError('unavailable', `The node ${id} has left the cluster; try again.`)
    }
    const reply = JSON.parse(await questions.ask({ id, address, text, withinMs })) as Reply
    if (!('error' in reply)) return reply.answer
    const { code, message, details } = reply.error
    throw new RegistryError(code, message, { details })
  }

  async #reply(text: string): Promise<Reply> {
    const { name, question } = JSON.parse(text) as { name: string; question: never }
    const answer = this.#topics.get(name)
    if (!answer) {
      const message = `The node ${this.#options.node} runs another release, and cannot answer this; upgrade all nodes.`
      return { error: { code: 'unavailable', message, details: {} } }
    }
    try {
      return { answer: await answer(question) }
    } catch (error) {
      if (!(error instanceof RegistryError)) throw error
      return { error: { code: error.code, message: error.message, details: error.details } }
    }
  }
}

async function gather<Answer>(
  nodes: Iterable<string>,
  ask: (node: string) => Promise<Answer>,
): Promise<Shares<Answer>> {
  const answers = new Map<string, Answer>()
  const failures = new Map<string, string>()
  const askOne = (node: string) =>
    ask(node).then(
      (answer) => answers.set(node, answer),
      (error: unknown) => failures.set(node, unlessBug(error).message),
    )
  await Promise.all([...new Set(nodes)].map(askOne))
  return { answers, failures }
}
