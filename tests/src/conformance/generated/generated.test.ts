/** The commands of the manual generate clients from the whole document, and a program in each language uses one. */

import { createHash } from 'node:crypto'
import { cp, readFile, symlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { Child, ROOT, temporaryFolder } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { callJson } from '../../support/http.ts'
import { startServer, type Server } from '../../support/spawn-server.ts'
import { goProgram, mavenJar, pythonPackage, run } from '../programs.ts'
import { inManual } from '../steps.ts'

const PAGE = 'reference/generated-clients.md'
const JAVA_VERSION = '7.27.0'
const PYTHON_GENERATOR = 'openapi-python-client==0.29.1'
const GO_GENERATOR = 'github.com/oapi-codegen/oapi-codegen/v2/cmd/oapi-codegen@v2.9.0'
/** A test may have to download and build its generator. */
const timeout = 900_000

const TOKEN = 'the-token-of-the-shop'
const AS_SHOP = { authorization: `Bearer ${TOKEN}` }
const ACCESS = {
  principals: {
    shop: {
      tokens: [`sha256:${createHash('sha256').update(TOKEN).digest('hex')}`],
      policies: ['shop'],
    },
  },
  policies: {
    shop: ['services', 'keys', 'coordination'].map((area) => ({
      area,
      prefix: 'shop',
      may: 'write',
    })),
  },
}

/** It has characters that a client must encode in a path. */
const KEY = 'shop/logo 100%+?#.png'
const VALUE = Buffer.from(Array.from({ length: 256 }, (_, byte) => byte))
const OUTPUT = [
  'registered web-1 up true',
  'registered web-1 up true',
  'read http://127.0.0.1:8080 5 blue',
  'refused 404 instance_not_found',
  `value ${VALUE.toString('hex')}`,
  'transaction true 0 256',
  'lock true false 1',
  'group 4',
  'refused 403 forbidden',
  'refused 401 unauthenticated',
]

/** A node with an access file, and a folder with its document and the program in one language. */
async function setUp(language: string) {
  const folder = await temporaryFolder()
  onTestFinished(async () => folder[Symbol.asyncDispose]())
  const cwd = folder.path
  await cp(join(import.meta.dirname, language), cwd, { recursive: true })
  await writeFile(join(cwd, 'access.yaml'), JSON.stringify(ACCESS))
  const node = await startServer({ args: ['--access', join(cwd, 'access.yaml')] })
  onTestFinished(async () => node[Symbol.asyncDispose]())
  const sh = (command: string, env: Record<string, string> = {}) =>
    run(['sh', '-c', command], { cwd, env })
  const download = commandOf('curl').replace('http://127.0.0.1:7070', node.url)
  await sh(`${download} -H "Authorization: Bearer ${TOKEN}"`)
  return { cwd, node, sh }
}

/** Returns the command of the page that starts with a program. */
function commandOf(program: string): string {
  const commands = inManual(PAGE, 'sh').trim().split('\n\n')
  return (
    commands.find((command) => command.startsWith(`${program} `)) ?? expect.unreachable(program)
  )
}

async function expectToWork(
  { cwd, node }: { readonly cwd: string; readonly node: Server },
  command: string,
): Promise<void> {
  const env = {
    ROLLCALL_SERVER: node.url,
    ROLLCALL_TOKEN: TOKEN,
    KEY,
    VALUE: VALUE.toString('hex'),
  }
  await using program = new Child({ program: 'sh', args: ['-c', command], cwd, env })
  await program.succeed()
  expect(program.stdout).toEqual(OUTPUT)

  const read = (path: string) => callJson(`${node.url}/registry/v1${path}`, { headers: AS_SHOP })
  expect(await read('/kv?prefix=shop')).toMatchObject({
    entries: [{ key: KEY, valueBase64: VALUE.toString('base64') }],
  })
  expect(await read('/locks/shop')).toMatchObject({ owner: 'b', waiting: 0 })
}

test('the page names the versions, and has the correction, that these tests use', async () => {
  const page = await readFile(join(ROOT, 'docs', PAGE), 'utf8')
  for (const text of [JAVA_VERSION, PYTHON_GENERATOR, GO_GENERATOR]) expect(page).toContain(text)
  const source = await readFile(join(import.meta.dirname, 'java/native/Connect.java'), 'utf8')
  const [, correction = 'none'] = /```java(.*?)```/s.exec(page) ?? []
  expect(source.replaceAll(/\s/g, '')).toContain(correction.replaceAll(/\s/g, ''))
})

test.each([
  ['okhttp-gson', ''],
  ['native', '-p library=native'],
])('Java with the library %s', { timeout }, async (library, option) => {
  const jar = await mavenJar(`org/openapitools/openapi-generator-cli/${JAVA_VERSION}`)
  const t = await setUp('java')
  await symlink(jar, join(t.cwd, 'openapi-generator-cli.jar'))

  await t.sh(`${commandOf('java')} ${option}`)
  await t.sh('mvn -B -q -f rollcall-java compile dependency:copy-dependencies')

  const classPath = "-cp '.:rollcall-java/target/classes:rollcall-java/target/dependency/*'"
  await t.sh(`javac ${classPath} -d . Shop.java ${library}/Connect.java`)
  await expectToWork(t, `java ${classPath} Shop`)
})

test('Python', { timeout }, async () => {
  const packages = await pythonPackage(PYTHON_GENERATOR)
  const t = await setUp('python')

  const env = { PYTHONPATH: packages, PATH: `${packages}/bin:${process.env['PATH']}` }
  const output = await t.sh(commandOf('openapi-python-client'), env)

  // The generator omits what it does not understand, and only warns.
  expect(output.match(/^(WARNING|Unsupported|Skipping).*/gm)).toEqual([
    'WARNING parsing POST /registry/v1/restore within backup.',
    'Unsupported content type application/x-ndjson',
  ])
  await expectToWork(t, `PYTHONPATH='${packages}:rollcall-python' python3 shop.py`)
})

test('Go', { timeout }, async () => {
  const programs = await goProgram(GO_GENERATOR)
  const t = await setUp('go')

  await t.sh(commandOf('oapi-codegen'), { PATH: `${programs}:${process.env['PATH']}` })
  await t.sh('go mod tidy && go build -trimpath')

  await expectToWork(t, './shop')
})
