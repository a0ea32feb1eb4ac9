import { RegistryError, type ErrorCode } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { Attempts } from './attempts.ts'

/** Returns for each attempt the number of the first attempt with its key, and whether a doubt remains. */
async function outcomesOf(...codes: (ErrorCode | 'ok')[]) {
  const [attempts, keys, outcomes] = [new Attempts(), [] as string[], [] as unknown[]]
  for (const code of codes) {
    const write = async ({ idempotencyKey }: { idempotencyKey: string }) => {
      keys.push(idempotencyKey)
      if (code !== 'ok') throw new RegistryError(code, code)
      return 'ok'
    }
    const result = await attempts.run(write).catch(({ message }: Error) => message)
    outcomes.push([keys.indexOf(keys.at(-1) ?? ''), attempts.isUnconfirmed, result])
  }
  return outcomes
}

test('attempts have the same key from a lost answer until a write is confirmed', async () => {
  expect(await outcomesOf('forbidden', 'outcome_unknown', 'unavailable', 'ok', 'ok')).toEqual([
    [0, false, 'forbidden'],
    [1, true, 'outcome_unknown'],
    [1, true, 'unavailable'],
    [1, false, 'ok'],
    [4, false, 'ok'],
  ])
})

test('says so if the first attempt was saved, and the values have changed since', async () => {
  const [, second] = await outcomesOf('outcome_unknown', 'idempotency_conflict')
  expect(second).toEqual([0, false, expect.stringMatching(/^Your earlier attempt was saved/)])
})
