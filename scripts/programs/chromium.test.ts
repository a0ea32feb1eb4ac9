import { expect, test } from 'vitest'
import { downloadedChromium, findChromium } from './chromium.mjs'
import { fakeMachine } from './testing/fake-machine.ts'

test('the variable comes before the PATH, and the PATH before the download', () => {
  const machine = fakeMachine()
  const downloaded = machine.install(downloadedChromium(machine))
  expect(findChromium(machine)).toBe(downloaded)
  const installed = machine.install('sbin/google-chrome')
  expect(findChromium(machine)).toBe(installed)
  const named = machine.install('opt/browser')
  machine.env['CHROMIUM'] = named
  expect(findChromium(machine)).toBe(named)
  machine.env['CHROMIUM'] = `${named}-absent`
  expect(findChromium(machine)).toBeUndefined()
})

test('skips a command that only asks for the installation of a browser', () => {
  const machine = fakeMachine()
  machine.install('bin/chromium-browser', 'requires the chromium snap', 1)
  expect(findChromium(machine)).toBeUndefined()
})
