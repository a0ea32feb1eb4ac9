/**
 * Compares the syntax check of YAML and properties with the loaders of Spring Boot.
 */

import { seededRandom } from '@rollcall/runtime'
import { testSeed } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { GeneratedFiles } from './generated-files.ts'
import { isDisputed, verdictsOf, type Sample, type Verdicts } from './verdicts.ts'
import { WRITTEN_FILES } from './written-files.ts'

const SEED = testSeed()
const COUNT = 20_000

/** The differences that `docs/reference/keys.md` lists. */
const ONLY_SPRING_LOADS: readonly Sample[] = [
  { format: 'yaml', content: Buffer.from('\uFEFFa: 1', 'utf16le') },
  { format: 'properties', content: 'a=\0' },
  { format: 'yaml', content: 'a: [\nb\nc\n]' },
  { format: 'yaml', content: '  a\nb' },
  { format: 'yaml', content: 'a: &b\n|\n c' },
  { format: 'yaml', content: '|\n' },
]
const ONLY_ROLLCALL_ACCEPTS: readonly Sample[] = [
  { format: 'yaml', content: 'a: &b\n  &c d' },
  { format: 'yaml', content: 'a: &b\n!!str' },
]

const files = new GeneratedFiles(seededRandom(SEED))
const GENERATED = (['yaml', 'properties'] as const).flatMap((format) =>
  Array.from({ length: COUNT }, (): Sample => ({ format, content: files[format]() })),
)
const groups = [WRITTEN_FILES, ONLY_SPRING_LOADS, ONLY_ROLLCALL_ACCEPTS, GENERATED]
const verdicts = await verdictsOf(groups.flat())
const [written = [], onlySpring = [], onlyRollcall = [], generated = []] = groups.map(
  (group): Verdicts[] => verdicts.splice(0, group.length),
)

test(`gives Spring's verdict on ${WRITTEN_FILES.length} files for single rules`, () => {
  expect(written.filter(isDisputed)).toEqual([])
})

test('differs from Spring where the manual says so', () => {
  expect(onlySpring.filter(({ spring, rollcall }) => spring || !rollcall)).toEqual([])
  expect(onlyRollcall.filter(({ spring, rollcall }) => !spring || rollcall)).toEqual([])
})

// The random edits of YAML sometimes produce the documented differences, so a few are allowed.
test.each([
  { format: 'yaml', acceptedMax: 4, refusedMax: 20 },
  { format: 'properties', acceptedMax: 0, refusedMax: 0 },
])(`gives Spring's verdict on generated $format (SEED=${SEED})`, ({ format, ...most }) => {
  const all = generated.filter((one) => one.format === format)
  const broken = all.filter(({ spring }) => spring)
  const accepted = broken.filter(isDisputed)
  const refused = all.filter((one) => isDisputed(one) && one.rollcall)
  process.stdout.write(
    `SEED=${SEED}: Spring refuses ${broken.length} of ${all.length} ${format} files. Rollcall accepts ${accepted.length} of those, and refuses ${refused.length} others.\n`,
  )
  expect(broken.length / all.length).toBeGreaterThan(0.2)
  expect(broken.length / all.length).toBeLessThan(0.8)
  expect(accepted.length > most.acceptedMax ? accepted : []).toEqual([])
  expect(refused.length > most.refusedMax ? refused : []).toEqual([])
})
