import { readFileSync } from 'node:fs'
import { expect, onTestFinished, test } from 'vitest'
import { showStarting } from './starting-title.ts'

const shown = () =>
  ['cmdline', 'comm'].map((file) => readFileSync(`/proc/self/${file}`, 'utf8').split(/[\0\n]/)[0])

test('the title names the service for a while, and the name of the process stays', () => {
  const { title } = process
  onTestFinished(() => void (process.title = title))
  process.title = 'rollcall'
  const end = showStarting('orders')
  expect(shown()).toEqual(['rollcall starting orders', 'rollcall'])
  end()
  expect(shown()).toEqual(['rollcall', 'rollcall'])
})
