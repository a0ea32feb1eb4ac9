import processConsole from 'node:console'
import { expect, test } from 'vitest'
import { recordingLog } from '../testing/observers/recording-log.ts'
import { logLibraryOutput } from './library-output.ts'

test('logs the console until it is disposed, and then restores it', () => {
  const before = [Reflect.get(processConsole, 'error'), ...process.listeners('warning')]
  const { log, lines } = recordingLog()
  {
    using _ = logLibraryOutput(log)
    processConsole.error('code %d', 7)
  }
  expect(lines).toEqual(['warn: a library reported a problem {"reason":"code 7"}'])
  const after = [Reflect.get(processConsole, 'error'), ...process.listeners('warning')]
  expect(after).toEqual(before)
})
