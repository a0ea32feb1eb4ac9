/**
 * Collects the partial answers (shares) of the calling nodes. Only the node that calls a machine
 * knows the results, but every node must be able to show them. A node of an earlier release is not
 * a calling node, so it is never asked.
 *
 * @module
 */

import { RegistryError, unlessBug, type ErrorCode, type ErrorDetails } from '@rollcall/protocol'
import type { MemberStatus } from '../../instances/index.ts'
import type { CallingNodes } from './calling-nodes.ts'

/** Sends questions to other nodes, and receives theirs. Those nodes are authenticated as peers. */
export interface QuestionTransport {
  /** Returns the answer of a node. Throws `unavailable` if none arrives within `withinMs`. */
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
  /** The answers, by node id. */
  readonly answers: ReadonlyMap<string, Answer>
  /** The nodes that did not answer, each with a sentence that gives the reason. */
  readonly failures: ReadonlyMap<string, string>
}

/** One kind of question. Questions and answers travel as JSON, of at most 8 MiB. */
export interface Topic<Question, Answer> {
  /**
   * Asks one node, which may be this node. Throws that node's `RegistryError`, or `unavailable`.
   */
  ask(node: string, question: Question): Promise<Answer>
  /** Asks the nodes in parallel. The default is all calling nodes, including this node. */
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
   * Declares a kind of question, and how this node answers it. `withinMs` limits the wait for other
   * nodes. Nodes of different releases use the same `name`, so a change to the format of the
   * question or the answer needs a new name.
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
