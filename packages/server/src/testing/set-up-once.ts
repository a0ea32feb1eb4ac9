import { afterAll } from 'vitest'

/**
 * Returns one set-up for all tests that change nothing, such as the rows of a table of bad requests.
 * It is created at the first use, and disposed of after the file or the `describe` of the call.
 */
export function setUpOnce<T extends AsyncDisposable>(setUp: () => Promise<T>): () => Promise<T> {
  let shared: Promise<T> | undefined
  afterAll(async () => {
    await (await shared)?.[Symbol.asyncDispose]()
  })
  return () => (shared ??= setUp())
}
