/**
 * Runs the steps of the Dockerfile in a bare Debian root, without a container engine.
 *
 * Local programs stand in for its two images: `IMAGE_NODE` (default: this Node.js) with the npm
 * beside it, and the etcd under test.
 *
 * @module
 */

import { cp, realpath, rm } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { etcdProgram } from '../../../../scripts/programs/etcd.mjs'
import { deployed } from '../../support/deployments.ts'
import { debianRoot, run } from '../programs.ts'

export interface Image {
  readonly root: string
  /** `UID:GID` */
  readonly user: string
  readonly entrypoint: readonly string[]
}

export const IMAGE_PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin'
const NODE = process.env['IMAGE_NODE'] ?? process.execPath
export const ETCD = etcdProgram().path
/** The steps reach the package sources as this machine does. */
const NETWORK_FILES = [
  '/etc/resolv.conf',
  '/etc/hosts',
  process.env['NODE_EXTRA_CA_CERTS'] ?? [],
].flat()

export async function buildImage(folder: string): Promise<Image> {
  await run(['npm', 'pack', '--ignore-scripts', '--pack-destination', folder])
  const root = join(folder, 'root')
  const image = { root, user: '0:0', entrypoint: [] as readonly string[] }
  const lines = deployed('docker/Dockerfile').replaceAll('\\\n', ' ').split('\n')
  for (const line of lines.filter((text) => !/^(#|$|EXPOSE |CMD |FROM .* AS etcd$)/.test(text))) {
    const [step, ...words] = line.split(' ')
    const rest = words.join(' ')
    if (step === 'FROM') await createBase(root, rest)
    else if (step === 'RUN') await runStep(root, rest)
    else if (step === 'USER') image.user = rest
    else if (step === 'ENTRYPOINT') image.entrypoint = JSON.parse(rest) as string[]
    else if (step === 'COPY') {
      const [from = ''] = words
      await cp(from === '--from=etcd' ? ETCD : join(folder, from), join(root, words.at(-1) ?? ''))
    } else throw new Error(`This test cannot run the step "${line}".`)
  }
  await rm(join(root, 'etc/resolv.conf'))
  return image
}

async function createBase(root: string, name: string): Promise<void> {
  const [, release = ''] = /^node:\d+-(\w+)-slim$/.exec(name) ?? []
  await run(['cp', '-a', await debianRoot(release), root])
  const node = await realpath(NODE)
  const prefix = join(node, '../..')
  const local = join(root, 'usr/local')
  await cp(node, join(local, 'bin/node'))
  await cp(join(prefix, 'lib/node_modules/npm'), join(local, 'lib/node_modules/npm'), {
    recursive: true,
  })
  await run(['ln', '-s', '../lib/node_modules/npm/bin/npm-cli.js', join(local, 'bin/npm')])
  // Some builds of Node.js bring their own libraries.
  for (const [library] of (await run(['ldd', node])).matchAll(/\/\S+\/bin\/\.\.\/lib\/\S+/g)) {
    await cp(library, join(local, 'lib', basename(library)), { dereference: true })
  }
  for (const file of NETWORK_FILES) await cp(file, join(root, file), { dereference: true })
}

async function runStep(root: string, command: string): Promise<void> {
  const inRoot = ['unshare', '--pid', '--kill-child', `--root=${root}`, '--mount-proc']
  const trusted = `NODE_EXTRA_CA_CERTS=${process.env['NODE_EXTRA_CA_CERTS'] ?? ''}`
  await run([
    ...inRoot,
    'env',
    '-i',
    `PATH=${IMAGE_PATH}`,
    'HOME=/root',
    trusted,
    'sh',
    '-c',
    command,
  ])
}
