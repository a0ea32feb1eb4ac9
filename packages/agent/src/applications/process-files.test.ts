import { expect, test } from 'vitest'
import { procReader } from '../survey/proc-reader.ts'
import { ProcTree } from '../testing/proc-tree.ts'
import { ProcessFiles } from './process-files.ts'

function filesOf(tree: ProcTree, pid: number): ProcessFiles {
  return new ProcessFiles(procReader(tree.root), pid)
}

test.each(['/app/v2', 'v2', '../../../app/v2'])(
  'a link to %s is resolved in the root of each process',
  (target) => {
    using tree = new ProcTree()
    for (const pid of [1, 2]) {
      tree.write(`${pid}/root/app/v2/name`, `process ${pid}`)
      tree.link(`${pid}/root/app/current`, target)
    }

    expect(filesOf(tree, 1).text('/app/current/name')).toBe('process 1')
    expect(filesOf(tree, 2).text('/app/current/name')).toBe('process 2')
  },
)

test('a relative path starts in the working folder, even if that folder was deleted', () => {
  using tree = new ProcTree()
  tree.run(1, { cwd: '/app (deleted)' })

  expect(filesOf(tree, 1).resolve('main.py')).toBe('/app/main.py')
})

test('stops following a link that points to itself', () => {
  using tree = new ProcTree()
  tree.link('1/root/loop', 'loop')

  expect(filesOf(tree, 1).resolve('loop')).toBe('/loop')
})
