/**
 * Reads the head of an HTTP answer. It keeps one line at a time, so large headers cost no memory.
 *
 * @module
 */

const HEAD_MAX_CHARACTERS = 1_024 * 1_024
/** The rest of a line is skipped. Of the headers, only a location is needed whole. */
const LINE_MAX_CHARACTERS = 16_384
const PROTOCOL = 'HTTP/'
const STATUS_LINE = /^HTTP\/1\.\d ([1-9]\d\d)(?![^ \r])/
const LOCATION = /^location:/i

export interface HttpAnswer {
  readonly status: number
  readonly location: string | undefined
}

type Outcome = HttpAnswer | 'not HTTP' | 'more than 1 MiB of headers' | undefined

export class HeadReader {
  #characters = 0
  #line = ''
  /** Undefined before the status line. */
  #answer: HttpAnswer | undefined

  /** Takes the next piece. Skips interim answers, and returns undefined while the head is incomplete. */
  read(text: string): Outcome {
    for (let from = 0; from < text.length;) {
      const end = text.indexOf('\n', from)
      const to = end === -1 ? text.length : end
      this.#line += text.slice(from, Math.min(to, from + LINE_MAX_CHARACTERS - this.#line.length))
      if (!this.#answer && !PROTOCOL.startsWith(this.#line.slice(0, PROTOCOL.length))) {
        return 'not HTTP'
      }
      const outcome = end === -1 ? undefined : this.#endLine()
      if (outcome !== undefined) return outcome
      from = to + 1
    }
    this.#characters += text.length
    return this.#characters > HEAD_MAX_CHARACTERS ? 'more than 1 MiB of headers' : undefined
  }

  #endLine(): Outcome {
    const line = this.#line
    const answer = this.#answer
    this.#line = ''
    if (!answer) {
      const status = STATUS_LINE.exec(line)?.[1]
      if (status === undefined) return 'not HTTP'
      this.#answer = { status: Number(status), location: undefined }
    } else if (line === '' || line === '\r') {
      if (answer.status >= 200 || answer.status === 101) return answer
      this.#answer = undefined
    } else if (LOCATION.test(line) && line.length < LINE_MAX_CHARACTERS) {
      this.#answer = { ...answer, location: answer.location ?? line.replace(LOCATION, '').trim() }
    }
    return undefined
  }
}
