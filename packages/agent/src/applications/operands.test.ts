import { expect, test } from 'vitest'
import { procReader } from '../survey/proc-reader.ts'
import { ProcTree } from '../testing/proc-tree.ts'
import { findOperand, optionValue, type Syntax } from './operands.ts'
import { ProcessFiles } from './process-files.ts'

const SYNTAX: Syntax = { flags: /^-u$/, valued: /^-W$/, final: /^-m$/, script: /\.py$/ }

function operandIn(commandLine: string) {
  using tree = new ProcTree()
  tree.write('1/root/shop.py', '')
  tree.write('1/root/serve', '#!/usr/bin/python3\n')
  tree.write('1/root/notes', 'not a script')
  const files = new ProcessFiles(procReader(tree.root), 1)
  return findOperand({ args: commandLine.split(' '), files, manifests: [] }, SYNTAX)
}

test.each(['-u', '-W ignore', '--level=1', '--', '--unknown -u'])(
  'the word after %j is the script, even if its file cannot be read',
  (options) => {
    expect(operandIn(`${options} mail.py run`)).toEqual({
      word: 'mail.py',
      isOption: false,
      before: options.split(' '),
      after: ['run'],
    })
  },
)

test('after an unknown option, only an existing script counts, so that no password becomes a name', () => {
  expect(operandIn('--password secret.py')).toBeUndefined()
  expect(operandIn('--password secret shop.py')?.word).toBe('shop.py')
  expect(operandIn('--unknown notes serve')?.word).toBe('serve')
})

test('an option can take the place of the script', () => {
  expect(operandIn('-m mail')).toMatchObject({ word: '-m', isOption: true, after: ['mail'] })
})

test('a program from standard input has no script', () => {
  expect(operandIn('- shop.py')).toBeUndefined()
})

test('finds the value of an option only by its whole name', () => {
  expect(optionValue(['--app-dir=src', '--app=shop'], '-A', '--app')).toBe('shop')
  expect(optionValue(['-A', 'mail', '--app=shop'], '-A', '--app')).toBe('mail')
})
