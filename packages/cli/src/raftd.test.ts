import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { asksForHelp, inRaftdTerms, serverArguments as translate } from './raftd.ts'
import { run } from './testing/run.ts'

const words = (line: string) => line.split(' ')
const serverArguments = (args: readonly string[]) => translate(args, () => {})

test('translates the command lines of the original', () => {
  const first = words('-id node01 -haddr 127.0.0.1:8001 -raddr 127.0.0.1:8101 ./n1')
  expect(serverArguments(first)).toEqual(
    words('server --http 127.0.0.1:8001 --raft 127.0.0.1:8101 --id node01 --data ./n1'),
  )
  const joining = words('--id=b -haddr=:8002 -raddr=h:8102 -join 127.0.0.1:8001 -bind 7 /d')
  expect(serverArguments(joining)).toEqual(
    words('server --http 0.0.0.0:8002 --raft h:8102 --id b --join 127.0.0.1:8001 --data /d'),
  )
})

test.each([
  ['', 'data folder is missing'],
  ['-id a', 'data folder is missing'],
  ['-id', '-id needs a value'],
  ['-port 1 ./n', 'no flag -port'],
  ['./n -id a', 'Unexpected argument "-id"'],
  ['-constructor 1 ./n', 'no flag -constructor'],
])('rejects "%s", and shows the usage', (line, problem) => {
  const given = line === '' ? [] : words(line)
  expect(() => serverArguments(given)).toThrow(problem)
  expect(() => serverArguments(given)).toThrow('Usage: raftd')
})

test('rejects a folder with data of the original, and no other', () => {
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-raftd-'))
  try {
    writeFileSync(join(folder, 'notes.db'), 'notes')
    expect(serverArguments([folder])).toContain(folder)
    const page = Buffer.alloc(4_096)
    page.writeUInt32LE(0xed0cdaed, 16)
    writeFileSync(join(folder, 'raft.db'), page)
    expect(() => serverArguments([folder])).toThrow('original raftd (raft.db)')
  } finally {
    rmSync(folder, { recursive: true })
  }
})

test('warns about -bind, and about a flag with two values', () => {
  const warnings: string[] = []
  translate(words('-bind 7 -id a -id b -haddr :1 -haddr :1 ./n'), (one) => warnings.push(one))
  expect(warnings).toEqual([
    expect.stringMatching(/^-bind has no effect/),
    expect.stringMatching(/^-id is given more than once/),
  ])
})

test('a switch of a node becomes a variable with a value, and other options stay', () => {
  const options = [{ flag: '--insecure', env: 'ROLLCALL_INSECURE', description: '' }]
  expect(inRaftdTerms('Use --insecure, --data or --server.', options)).toBe(
    'Use ROLLCALL_INSECURE=1, DATA_DIR or --server.',
  )
})

test.each(['-h', '--h', '-help', '--help', '-id a --help'])(
  '"%s" prints the help',
  async (line) => {
    const { code, out, err } = await run(['raftd', ...words(line)])
    expect([code, err]).toEqual([0, []])
    expect(out[0]).toMatch(/^Usage: raftd /)
    expect(out).toContainEqual(expect.stringMatching(/-haddr .*default: 127\.0\.0\.1:7200/))
  },
)

test('other words with -h do not ask for help', () => {
  expect(asksForHelp(words('-haddr :1 -id node-h help'))).toBe(false)
})
