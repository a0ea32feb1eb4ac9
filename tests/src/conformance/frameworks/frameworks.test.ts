/**
 * The packed SDK in frameworks and runtimes, with the code of the guide, and beside libraries that
 * handle signals. Another machine calls each program at its registered address.
 */

import { existsSync } from 'node:fs'
import { until, type Child, type ChildEnd } from '@rollcall/runtime/testing'
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest'
import { stop } from '../machine.ts'
import { becomes } from '../steps.ts'
import { innerPid } from '../switch.ts'
import { inGuide, Project } from './project.ts'
import { Site } from './site.ts'

const BY_SIGTERM: ChildEnd = { code: null, signal: 'SIGTERM' }
const withCode = (code: number): ChildEnd => ({ code, signal: null })

const CONNECT = `import { connect } from 'rollcall'
const registry = connect()`
const PLAIN = `import { createServer } from 'node:http'
const server = createServer((_, response) => response.end('ok')).listen(8080)`
const REGISTER = `await registry.register('orders', { port: 8080 })`
/** Its work takes a while to stop, which a signal that is sent again must not cut short. */
const LEAD = `await new Promise((leads) => registry.lead('job', async ({ signal }) => {
  leads()
  await new Promise((resolve) => signal.addEventListener('abort', () => setTimeout(resolve, 300)))
}, { ttlMs: 60_000 }))`

const APPS = {
  Express: `import express from 'express'
    const app = express().get('/', (_, response) => response.end('ok'))`,
  Koa: `import Koa from 'koa'
    const app = new Koa().use((context) => (context.body = 'ok'))`,
  Hono: `import { serve } from '@hono/node-server'
    import { Hono } from 'hono'
    const app = new Hono().get('/', (context) => context.text('ok'))`,
  Fastify: `import fastify from 'fastify'
    const app = fastify().get('/', () => 'ok')`,
  NestJS: `import { Module } from '@nestjs/common'
    import { NestFactory } from '@nestjs/core'
    class Orders {}
    Module({})(Orders)
    const app = (await NestFactory.create(Orders)).use((_, response) => response.end('ok'))`,
}

let project: Project
let site: Site

beforeAll(async () => {
  project = await Project.open()
  site = await Site.open()
}, 900_000)

afterAll(async () => {
  await site[Symbol.asyncDispose]()
  await project[Symbol.asyncDispose]()
})

let running: Child | undefined

afterEach(async () => {
  if (running?.hasEnded === false) await stop(running, 'SIGKILL')
})

function start(command: readonly string[], env?: Readonly<Record<string, string>>): Child {
  running = site.start(command, env)
  return running
}

/** Resolves when all parts have run. */
async function startProgram(
  parts: readonly string[],
  runtime = [process.execPath],
): Promise<Child> {
  const text = [CONNECT, ...parts, "console.log('started')"].join('\n')
  const program = start([...runtime, await project.file('program.js', text)])
  await program.line('that it has started', (line) => line === 'started' || undefined)
  return program
}

async function expectCallable(port = 8080): Promise<void> {
  const address = `http://${site.on('app').address}:${port}`
  await becomes(() => site.addresses(), [address])
  await becomes(() => site.on('r1').get(address), 'ok')
}

async function expectSignOff(program: Child, end: ChildEnd, signal: NodeJS.Signals = 'SIGTERM') {
  await stop(program, signal)
  expect(await site.addresses()).toEqual([])
  expect(await program.ended).toEqual(end)
  expect(program.output).not.toMatch(/rollcall: (?!lost the connection)/)
}

/** Uses the statement in the comment of the first line, in place of its call. */
function withAlternative(code: string): string {
  return code.replace(/\w+\.\w+\(.*\/\/ (?:\w+: )?/, '')
}

function untilWarned(program: Child, advice: string): Promise<true> {
  return until('the SDK says why', () => program.output.includes(advice) || undefined)
}

describe('frameworks', () => {
  test.each([
    ['Express', 'Express, Koa and Hono'],
    ['Koa', 'Express, Koa and Hono'],
    ['Hono', 'Express, Koa and Hono'],
    ['Fastify', 'Fastify'],
  ] as const)('%s is callable, signs off and closes its server', async (name, heading) => {
    const code = await inGuide(heading)
    const program = await startProgram([APPS[name], name === 'Hono' ? withAlternative(code) : code])
    await expectCallable()
    await expectSignOff(program, withCode(0))
  })

  test.each(['SIGTERM', 'SIGINT'] as const)(
    'NestJS signs off and resigns at %s',
    async (signal) => {
      const program = await startProgram([APPS.NestJS, await inGuide('NestJS'), LEAD])
      await expectCallable()
      await expectSignOff(program, { code: null, signal }, signal)
      expect(await site.leader()).toBeNull()
    },
  )

  test('Fastify on its default host is told to listen on all addresses', async () => {
    const program = await startProgram([APPS.Fastify, 'await app.listen({ port: 8080 })', REGISTER])
    await untilWarned(program, 'Let the program listen on all addresses')
    await stop(program, 'SIGTERM')
  })
})

describe('Next.js', () => {
  let standalone: string[]

  beforeAll(async () => {
    standalone = [process.execPath, await project.buildNext()]
  })

  test('next start is callable, and signs off', async () => {
    const program = start([...project.next, 'start', project.path('site'), '--port', '8080'])
    await expectCallable()
    await expectSignOff(program, withCode(143))
  })

  test('a standalone build is callable at its default port, and signs off', async () => {
    const program = start(standalone, { HOSTNAME: '0.0.0.0' })
    await expectCallable(3000)
    await expectSignOff(program, withCode(130), 'SIGINT')
  })

  test('a standalone build is told so if its hostname leads to another address', async () => {
    const program = start(standalone, { HOSTNAME: '127.0.1.1' })
    await untilWarned(program, 'Nothing answers at')
    await stop(program, 'SIGTERM')
  })
})

describe.each(['bun', 'deno'] as const)('%s', (name) => {
  // Deno needs a permission for the file of the authority.
  const runtime = () => (name === 'bun' ? project.bun : [...project.deno, '--allow-read'])
  const serve = async () => {
    const code = await inGuide('Bun and Deno')
    return `const handle = () => new Response('ok')\n${name === 'bun' ? code : withAlternative(code)}`
  }

  test('is callable, follows a service through a restart of the node, and signs off', async () => {
    const follow = `const orders = registry.service('orders')
      orders.on('change', ([first]) => console.log(first?.version))
      console.log(await (await orders.fetch('/')).text())
      process.on('SIGUSR2', () => registry.register('orders', { port: 8080, version: 'two' }))`
    const program = await startProgram([await serve(), follow], runtime())
    await expectCallable()
    expect(program.stdout).toContain('ok')

    await site.restartNode()
    process.kill(innerPid(program), 'SIGUSR2')
    await program.line('the new version', (line) => line === 'two' || undefined)
    await expectSignOff(program, BY_SIGTERM)
  })

  test('signs off if a handler exits at once', async () => {
    const exit = "process.on('SIGTERM', () => process.exit(7))"
    const program = await startProgram([await serve(), exit], runtime())
    await expectCallable()
    await expectSignOff(program, withCode(7))
  })
})

describe('libraries that send the signal again', () => {
  const LOCK = `import lockfile from 'proper-lockfile'
    await lockfile.lock(import.meta.filename)`
  const EXECA = `import { execa } from 'execa'
    execa('sleep', ['600']).catch(() => {})`

  test.each([
    ['proper-lockfile, with signal-exit 3', [LOCK]],
    ['execa, with signal-exit 4', [EXECA]],
    ['both', [LOCK, EXECA]],
    ['when-exit', ["await import('when-exit')"]],
    [
      'terminus',
      ["import { createTerminus } from '@godaddy/terminus'", 'createTerminus(server)', LOCK],
    ],
  ])('a program with %s signs off, resigns and cleans up', async (_, parts) => {
    const program = await startProgram([PLAIN, REGISTER, LEAD, ...parts])
    await expectCallable()
    await expectSignOff(program, BY_SIGTERM)
    expect(await site.leader()).toBeNull()
    expect(existsSync(project.path('program.js.lock'))).toBe(false)
    await becomes(() => site.on('app').output(['pgrep', '--exact', 'sleep']), '')
  })

  test('a program that nothing keeps running still ends with the signal', async () => {
    await expectSignOff(await startProgram([REGISTER, LOCK]), BY_SIGTERM)
  })
})

test.each([
  ['exit-hook', '(await import("exit-hook")).default(() => {})', 143],
  ['close-with-grace', '(await import("close-with-grace")).default(async () => {})', 0],
])('a program signs off although %s calls process.exit()', async (_, call, code) => {
  const program = await startProgram([PLAIN, REGISTER, `void ${call}`])
  await expectCallable()
  await expectSignOff(program, withCode(code))
})
