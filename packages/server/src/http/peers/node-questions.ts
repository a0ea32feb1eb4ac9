/**
 * Sends questions from one node to another. Each question has its own channel, which carries the
 * peer handshake, the question, and one answer. So a slow answer delays neither the replication nor
 * another question, and only a process that could join the cluster can ask.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol'
import { untilAborted, type Actor } from '@rollcall/runtime'
import { WebSocket, type ClientOptions } from 'ws'
import { tlsToNode } from '../../security/index.ts'
import { ChannelAcceptor } from './channel-acceptor.ts'
import { Channel, type ChannelEnd } from './channel.ts'
import { MESSAGE_MAX_BYTES, QUESTION_PATH } from './constants.ts'
import { Handshake } from './handshake.ts'
import type { PeerTransportOptions } from './ws-peer-transport.ts'

export type NodeQuestionsOptions = Omit<PeerTransportOptions, 'listener' | 'random'> & {
  readonly listener: Pick<PeerTransportOptions['listener'], 'identity'>
}

interface Question {
  readonly id: string
  /** `host:port` */
  readonly address: string
  /** The question to send. Without it, the connection is closed after the handshake. */
  readonly text?: string
  /** The limit for the complete answer. */
  readonly withinMs: number
}

interface Failure {
  readonly reason: string
  /** Whether something has answered, but not as the expected peer. */
  readonly isRejection?: boolean
  readonly isInTls?: boolean
}

type Outcome = { readonly answer: string } | Failure

export class NodeQuestions implements Actor {
  readonly acceptor: ChannelAcceptor
  readonly #options: NodeQuestionsOptions
  #answer: ((text: string) => Promise<string>) | undefined

  constructor(options: NodeQuestionsOptions) {
    this.#options = options
    this.acceptor = new ChannelAcceptor({
      ...options,
      path: QUESTION_PATH,
      listener: { identity: () => options.listener.identity(), takenAt: () => undefined },
      open: (channel) => (text) => void this.#reply(channel, text),
    })
  }

  /** Sets the function that answers other nodes. */
  onQuestion(answer: (text: string) => Promise<string>): void {
    this.#answer = answer
  }

  /** Returns the answer of a node of this zone. Throws `unavailable` if there is none in time. */
  async ask(question: Required<Question>): Promise<string> {
    const outcome = await this.#send(question)
    if ('answer' in outcome) return outcome.answer
    const { id, address } = question
    const message = `The node ${id} is not available: ${outcome.reason}.`
    throw new RegistryError('unavailable', message, { details: { address } })
  }

  /** Returns whether a node completes the handshake, or why it is rejected. */
  async greet(question: Omit<Question, 'text'>): Promise<boolean | string> {
    const outcome = await this.#send(question)
    return 'answer' in outcome || (outcome.isRejection === true && outcome.reason)
  }

  async #send(question: Question): Promise<Outcome> {
    const { certificate, mayFallBack } = this.#options
    const own = await certificate?.()
    // The WebSocket library passes these options on to Node.js, but declares one of them with a
    // different type.
    const outcome = await this.#dial(question, own && (tlsToNode(own) as unknown as ClientOptions))
    const fallsBack = 'reason' in outcome && outcome.isInTls === true && mayFallBack === true
    return fallsBack ? await this.#dial(question) : outcome
  }

  /** Answers until `signal` aborts. */
  async run(signal: AbortSignal): Promise<void> {
    await untilAborted(signal)
    this.acceptor.close()
    await this.acceptor.empty()
  }

  async #reply(channel: Channel, text: string): Promise<void> {
    try {
      if (this.#answer) channel.send(await this.#answer(text))
      else channel.close()
    } catch (error) {
      this.#options.log.error({ err: error }, 'a request failed; this is a bug')
      channel.close()
    }
  }

  #dial({ id, address, text, withinMs }: Question, tls?: ClientOptions): Promise<Outcome> {
    const { listener, clock } = this.#options
    const self = listener.identity()
    const handshake = new Handshake('dialler', self, this.#options)
    const url = `${tls ? 'wss' : 'ws'}://${address}${QUESTION_PATH}`
    if (!URL.canParse(url)) return Promise.resolve({ reason: 'its address is not HOST:PORT' })
    const limits = { perMessageDeflate: false, maxPayload: MESSAGE_MAX_BYTES }
    const socket = new WebSocket(url, { ...tls, ...limits })
    return new Promise((resolve) => {
      let isAsked = false
      const finish = (outcome: Outcome) => {
        resolve(outcome)
        channel.cutOff()
      }
      const cancel = clock.after(withinMs, () => {
        finish({ reason: `it did not answer within ${withinMs} ms` })
      })
      const shakeHands = (frame: string) => {
        const step = handshake.take(frame)
        if (step.kind === 'send') channel.send(step.text)
        else if (step.kind === 'refuse') channel.refuse(step.reason)
        else if (step.peer.node !== id || step.peer.zone !== self.zone) {
          finish({ reason: 'another node has its address', isRejection: true })
        } else if (text === undefined) finish({ answer: '' })
        else {
          isAsked = true
          channel.opened()
          channel.send(text)
        }
      }
      const channel = new Channel(socket, clock, {
        received: (frame) => (isAsked ? finish({ answer: frame }) : shakeHands(frame)),
        ended: (end) => {
          cancel()
          resolve(failureOf(end, handshake))
        },
      })
      socket.on('open', () => channel.send(handshake.greeting()))
    })
  }
}

function failureOf(end: ChannelEnd, handshake: Handshake): Outcome {
  if (end.kind === 'broken') return { reason: 'the connection failed' }
  const isRejection = end.reason !== 'silent'
  return { reason: handshake.explain(end.reason), isRejection, isInTls: end.isInTls === true }
}
