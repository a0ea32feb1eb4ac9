/**
 * The page that copies, moves or compares a key or a folder, and imports, exports or deletes a folder.
 *
 * @module
 */

import { useState, type ReactNode } from 'react'
import { exportKeys, isZip, parseKeyFile, type KeySelection } from '@rollcall/inventory/keys'
import { NACOS_PREFIX, NACOS_PUBLIC } from '@rollcall/protocol'
import { api } from '../../live/connection.ts'
import { outcome } from '../../parts/action.tsx'
import { saveFile } from '../../parts/dom.ts'
import { TextField } from '../../parts/fields.tsx'
import { Failure, Page } from '../../parts/page.tsx'
import { to, type Params } from '../../parts/route.ts'
import { count, quoted, size, some } from '../../parts/text.tsx'
import { useFile } from '../transfer/preview.tsx'
import { Above } from './key-parts.tsx'
import { KeyPreview, type PreparedRequest } from './key-preview.tsx'
import { selectionIn } from './key-selection.tsx'
import { isFolder, KeyTasks, useTasks, type Task } from './key-tasks.tsx'

type Named = { readonly name: string }
type Selected = Named & { readonly only: KeySelection | undefined }

const NAMES_SHOWN = 10

const LEADS: Readonly<Record<Task, string>> = {
  copy: 'A copy keeps types and flags. Nothing changes before you have seen the preview.',
  move: 'A move keeps types and flags. The history stays with the old name.',
  compare: 'The preview shows how the target differs, and writes nothing.',
  import:
    'Reads a file exported from Rollcall, Consul or Nacos. The preview shows what would change.',
  export: 'Downloads the keys that you may read, in Consul’s export format.',
  delete: 'The preview counts and lists the keys. Nothing is deleted before you confirm it.',
}

export function TransferPage({ name = '', mode, only: selected, target }: Params): ReactNode {
  const only = selected === undefined ? undefined : selectionIn(name, selected)
  const task = useTasks(name, only ? 'selection' : 'all').find((one) => one === mode)
  const kind = task ?? (only ? 'export' : 'compare')
  const back = <a href={to(isFolder(name) ? 'keys' : 'key', { name })}>Back</a>
  return (
    <Page
      title={name || 'Keys'}
      above={name && <Above name={name} />}
      lead={LEADS[kind]}
      actions={back}
    >
      {only ? (
        <SelectedNames name={name} only={only} />
      ) : (
        <div className="tabs">
          <KeyTasks name={name} current={kind} />
        </div>
      )}
      <div className="import">
        {kind === 'export' ? (
          <Export name={name} only={only} />
        ) : kind === 'import' ? (
          <Import name={name} />
        ) : kind === 'delete' ? (
          <KeyPreview kind={kind} isReady={!!only} read={() => [{ kind, prefix: name, only }]} />
        ) : (
          <Between {...{ name, only, kind }} knownTarget={target} />
        )}
      </div>
    </Page>
  )
}

function SelectedNames({ name, only }: Named & { readonly only: KeySelection }): ReactNode {
  const names = [...only.folders, ...only.keys].map((one) => quoted(one.slice(name.length) || one))
  return <p>This applies only to your selection: {some(names, NAMES_SHOWN) || 'nothing'}.</p>
}

function useText(label: string, first: string): readonly [string, ReactNode] {
  const [text, setText] = useState(first)
  return [text.trim(), <TextField label={label} value={text} onChange={setText} />]
}

interface BetweenProps extends Selected {
  readonly kind: 'copy' | 'move' | 'compare'
  /** The target of the comparison in which the user has selected the keys. */
  readonly knownTarget: string | undefined
}

function Between({ name, only, kind, knownTarget }: BetweenProps): ReactNode {
  const isPrefix = isFolder(name)
  const [target, field] = useText(isPrefix ? 'Target folder' : 'Target key', knownTarget ?? name)
  return (
    <>
      <div className="target">{field}</div>
      <KeyPreview
        kind={kind}
        version={target}
        isReady={target === knownTarget}
        read={() => [{ kind, from: name, to: target, isPrefix, only }]}
      />
    </>
  )
}

function Import({ name }: Named): ReactNode {
  const [{ value: file, error }, fileField] = useFile('rollcall kv import')
  const [from, fromField] = useText('Replace this folder of the file', name)
  const [target, targetField] = useText('With the folder', name)
  const openNamespace = name.startsWith(NACOS_PREFIX) ? name.split('/')[1] : undefined
  const [namespace, namespaceField] = useText('Nacos namespace', openNamespace || NACOS_PUBLIC)
  const isArchive = file !== undefined && isZip(file.bytes)
  const read = async (): Promise<PreparedRequest> => {
    if (!file) throw new Error('Choose a file first.')
    const subject = `The file "${file.name}"`
    if (isArchive) return await readArchive(file.bytes, subject, namespace)
    const { keys, warnings } = parseKeyFile(file.bytes, subject, { from, to: target })
    return [{ kind: 'import', keys }, warnings]
  }
  return (
    <>
      <div className="pairs">
        {fileField}
        {isArchive ? namespaceField : fromField}
        {!isArchive && targetField}
      </div>
      <Failure error={error} />
      <KeyPreview
        kind="import"
        version={JSON.stringify([file?.serial, from, target, namespace])}
        read={read}
      />
    </>
  )
}

async function readArchive(
  bytes: Uint8Array,
  name: string,
  namespace: string,
): Promise<PreparedRequest> {
  const { readNacosExport } = await import('@rollcall/inventory/nacos-export')
  const { env = '' } = await api().whoami()
  const { keys, warnings } = await readNacosExport(bytes, { name, namespace, env })
  return [{ kind: 'import', keys }, warnings.map((text) => text.replace('; --json lists all', ''))]
}

function Export({ name, only }: Selected): ReactNode {
  const [isRunning, setRunning] = useState(false)
  const [error, setError] = useState<Error>()
  const download = async (): Promise<void> => {
    setRunning(true)
    setError(undefined)
    const notes: string[] = []
    const keys = await exportKeys(api(), { prefix: name, only }, (note) => notes.push(note))
    const file = new Blob(keys.parts)
    saveFile(file, `${['keys', ...name.split('/')].filter(Boolean).join('-')}.json`)
    outcome.set([`Exported ${count(keys.count, 'key')} (${size(file.size)}).`, ...notes].join(' '))
  }
  const start = (): void => {
    if (!isRunning)
      void download()
        .catch(setError)
        .finally(() => setRunning(false))
  }
  return (
    <>
      <button className="primary" aria-disabled={isRunning} onClick={start}>
        Download
      </button>
      <Failure error={error} />
    </>
  )
}
