import { Socket } from 'node:net'
import { silentLog } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import {
  isLikeOthers,
  isUploadingLong,
  isWorkingLong,
  mayUploadLong,
  mayWorkLong,
} from './long-requests.ts'
import { answerWireErrors } from './connections/wire-errors.ts'

/** A socket that records whether it was destroyed. */
function connection() {
  const socket = new Socket()
  let isCut = false
  socket.end = () => {
    isCut = true
    return socket
  }
  Object.defineProperty(socket, 'writable', { value: true })
  return { request: { socket }, isCut: () => isCut }
}

const TIMEOUT = Object.assign(new Error('Request timeout'), { code: 'ERR_HTTP_REQUEST_TIMEOUT' })
const GARBAGE = Object.assign(new Error('Parse error'), { code: 'HPE_INVALID_METHOD' })

test('only a restore may exceed the timeout of requests, and only while data arrives', () => {
  const answer = answerWireErrors({ node: 'n1', clock: new FakeClock(), log: silentLog })
  const other = connection()
  answer(TIMEOUT, other.request.socket)
  expect(other.isCut()).toBe(true)

  const long = connection()
  mayUploadLong(long.request)
  answer(TIMEOUT, long.request.socket)
  expect(long.isCut()).toBe(false)
  expect(isWorkingLong(long.request.socket)).toBe(false)
  answer(GARBAGE, long.request.socket)
  expect(long.isCut()).toBe(true)
})

test('a connection may be idle only while its upload is processed', () => {
  const { request } = connection()
  mayUploadLong(request)
  expect([isUploadingLong(request.socket), isWorkingLong(request.socket)]).toEqual([true, false])
  mayWorkLong(request)
  expect(isWorkingLong(request.socket)).toBe(true)
  isLikeOthers(request)
  expect([isUploadingLong(request.socket), isWorkingLong(request.socket)]).toEqual([false, false])
})
