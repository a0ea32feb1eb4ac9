/**
 * Downloads and restores backups of the catalog.
 *
 * @module
 */

import { useState, type ReactNode } from 'react'
import { RESTORE_REVERTS, restoreEffects, restoreWarnings, STALE_BACKUP } from '@rollcall/protocol'
import { api } from '../../live/connection.ts'
import { useMay, writing } from '../../live/identity.ts'
import { status } from '../../live/roll.ts'
import { useEvery, useRead } from '../../live/use-read.ts'
import { ask, outcome } from '../../parts/action.tsx'
import { saveFile } from '../../parts/dom.ts'
import { Checkbox } from '../../parts/fields.tsx'
import { CommandCard, Page, Progress } from '../../parts/page.tsx'
import { route } from '../../parts/route.ts'
import { Command, count, quoted, size } from '../../parts/text.tsx'

const STEPS = {
  idle: 'Sending the file',
  verifying: 'Checking the file',
  writing: 'Writing the new content',
  flipping: 'Activating the new content',
  cleaning: 'Deleting the old content',
}

export function BackupPage(): ReactNode {
  const [doing, setDoing] = useState('')
  const [error, setError] = useState<Error>()
  const [consulServices, setConsulServices] = useState(false)
  const mayRestore = useMay()(writing('operator', ''))
  const begin = (what: string, work: () => Promise<void>): void => {
    if (doing) return
    setDoing(what)
    setError(undefined)
    void work()
      .catch(setError)
      .finally(() => setDoing(''))
  }
  const choose = (input: HTMLInputElement): void => {
    const file = input.files?.[0]
    // Reset the input, so that the user can choose the same file again.
    input.value = ''
    if (file) begin(STEPS.verifying, () => askToRestore(file, consulServices))
  }
  return (
    <Page
      title="Backup"
      lead="A backup contains the catalog (keys, namespaces and rules) as it is at one moment. It includes persistent instances, but no other instances, since their clients register them again."
      error={error}
      aside={
        <CommandCard>
          <p>The browser keeps the whole file in memory. The commands do not.</p>
          <Command verb="backup" args={['backup.ndjson']} />
          <Command verb="restore" args={['backup.ndjson']} />
        </CommandCard>
      }
    >
      <h2>Save</h2>
      <p>The registry keeps working during the download.</p>
      <button
        aria-disabled={doing !== ''}
        onClick={() =>
          begin('Downloading', () => download((bytes) => setDoing(`Downloaded ${size(bytes)}`)))
        }
      >
        Download a backup
      </button>
      {mayRestore && (
        <>
          <h2>Restore</h2>
          <p>The node checks the file first. Nothing changes before you confirm.</p>
          <Checkbox value={consulServices} onChange={setConsulServices}>
            Also add the backup's services of Consul's agent API to the present ones
          </Checkbox>
          <label>
            Backup file
            <input type="file" onChange={({ target }) => choose(target)} />
          </label>
        </>
      )}
      {doing && <Progress>{doing}</Progress>}
    </Page>
  )
}

async function download(onBytes: (bytes: number) => void): Promise<void> {
  const saved = await api().backups.download(onBytes, { mayBeStale: true })
  const { file, revision, count: records, isStale } = saved
  saveFile(file, `rollcall-${revision}${isStale ? '-stale' : ''}.ndjson`)
  const done = `Downloaded ${count(records, 'record')} (${size(file.size)}).`
  outcome.set(isStale ? `${done} ${STALE_BACKUP}` : done)
}

async function askToRestore(file: File, consulServices: boolean): Promise<void> {
  const { visit } = route.value
  const checked = await api().backups.restore(file, { dryRun: true, consulServices })
  ask(
    {
      label: 'Restore',
      effect: `This replaces the whole catalog (${count(status.value?.keys ?? 0, 'key')} and all namespaces) with ${count(checked.count, 'record')} from ${quoted(file.name)}. ${restoreEffects(checked).join(' ')} ${RESTORE_REVERTS} All leaders, locks and workers begin again. You can undo this only by restoring another backup.`,
      warning: restoreWarnings(checked).join(' '),
      progress: <Restoring />,
      async run() {
        const { count: records, replacedWrites } = await api().backups.restore(file, {
          consulServices,
        })
        return `Restored ${count(records, 'record')}, and discarded ${count(replacedWrites, 'write')} that arrived meanwhile.`
      },
    },
    { visit },
  )
}

function Restoring(): ReactNode {
  const { value } = useRead(() => api().backups.status(), [useEvery(1_000)])
  return <Progress value={value?.progress ?? undefined}>{STEPS[value?.state ?? 'idle']}</Progress>
}
