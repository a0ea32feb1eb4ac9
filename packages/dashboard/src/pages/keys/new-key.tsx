/**
 * The page for a new key.
 *
 * @module
 */

import { useState, type ComponentProps, type ReactNode } from 'react'
import { keyDoubt, NACOS_DEFAULT_GROUP, NACOS_PREFIX, NACOS_PUBLIC } from '@rollcall/protocol'
import { status } from '../../live/roll.ts'
import { foldersAbove } from '../../model/key-text.ts'
import { Correction } from '../../parts/correction.tsx'
import { TextField } from '../../parts/fields.tsx'
import { Page } from '../../parts/page.tsx'
import { refine, to } from '../../parts/route.ts'
import { quoted } from '../../parts/text.tsx'
import { KeyEditor } from './key-editor.tsx'
import { Above } from './key-parts.tsx'

type NacosConfigName = Readonly<Record<'namespace' | 'group' | 'dataId', string>>
type Named = readonly [name: string, fields: ReactNode]

const NO_SLASH = { pattern: '[^\\/]+', title: 'It cannot contain "/".', required: true } as const

/** The page for a new key. `start` is the initial text of the key's name. */
export function NewKeyPage({ start }: { readonly start: string }): ReactNode {
  const plain = usePlainName(start)
  const config = useConfigName(start)
  const isConfig = start.startsWith(NACOS_PREFIX)
  const [name, fields] = isConfig ? config : plain
  const onEnd = (how: 'saved' | 'cancelled'): void => {
    if (how === 'saved') refine({ name, mode: '' })
    else location.hash = to('keys', { name: foldersAbove(`${start}_`).at(-1)?.path ?? '' })
  }
  return (
    <Page
      title="Add key"
      above={<Above name={`${start}_`} />}
      lead={
        isConfig
          ? `This configuration is stored in the key ${quoted(name)}.`
          : 'The next step shows the value again, before anything is saved.'
      }
    >
      <KeyEditor name={name} text="" isEditing onEnd={onEnd}>
        {fields}
      </KeyEditor>
    </Page>
  )
}

function NameField(
  field: ComponentProps<typeof TextField> & { readonly label: string },
): ReactNode {
  const { label, value, onChange } = field
  return (
    <div className="name-field">
      <TextField {...field} />
      <Correction subject={label} check={keyDoubt} {...{ value, onChange }} />
    </div>
  )
}

function usePlainName(start: string): Named {
  const [name, setName] = useState(start)
  return [name, <NameField label="Key" required value={name} onChange={setName} />]
}

/** Asks for the three names under which Nacos clients read a configuration. */
function useConfigName(start: string): Named {
  const [config, setConfig] = useState(() => configNameIn(start))
  const env = status.useOnly((node) => node?.env)
  const field = (part: keyof NacosConfigName) => ({
    value: config[part],
    onChange: (text: string): void => setConfig({ ...config, [part]: text }),
  })
  // A Nacos client whose namespace equals the node's env reads from the namespace `public`.
  const namespace = config.namespace === env ? NACOS_PUBLIC : config.namespace
  return [
    `${NACOS_PREFIX}${namespace}/${config.group}/${config.dataId}`,
    <>
      <NameField label="Namespace" {...NO_SLASH} {...field('namespace')} />
      <NameField label="Group" {...NO_SLASH} {...field('group')} />
      <NameField label="Data id" required {...field('dataId')} />
    </>,
  ]
}

/** Returns the initial names. `start` is a folder, possibly followed by the text of its filter. */
function configNameIn(start: string): NacosConfigName {
  const parts = start.slice(NACOS_PREFIX.length).split('/')
  const last = parts.pop() ?? ''
  const [namespace = NACOS_PUBLIC, group = NACOS_DEFAULT_GROUP, ...folders] = parts
  return { namespace, group, dataId: [...folders, last].join('/') }
}
