import type { SyntaxVerdict, ValueEdit } from '../../../model/syntax.ts'

/**
 * Checks the syntax of a value in a web worker, because a parser may take seconds and cannot be
 * paused. After an abort, the promise never settles.
 */
export function checkSyntax(edited: ValueEdit, signal?: AbortSignal): Promise<SyntaxVerdict> {
  const worker = new Worker(new URL('./worker.ts', import.meta.url), { type: 'module' })
  const end = (): void => {
    worker.terminate()
    signal?.removeEventListener('abort', end)
  }
  signal?.addEventListener('abort', end)
  return new Promise<SyntaxVerdict>((resolve, reject) => {
    worker.addEventListener('message', ({ data }: MessageEvent<SyntaxVerdict>) => resolve(data))
    worker.addEventListener('error', () => reject(new Error('The syntax could not be checked.')))
    worker.postMessage(edited)
  }).finally(end)
}
