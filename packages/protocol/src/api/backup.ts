import { Type } from 'typebox'
import { RestoreAnswer, RestoreStatus } from '../cluster/backup.ts'
import { BACKUP_TYPE } from '../headers.ts'
import { Optional } from '../schemas.ts'
import { switchFor } from './parameters.ts'
import { media, type Routes } from './route.ts'

/** The schema accepts any content; the catalog checks the file line by line. */
const File = media(
  BACKUP_TYPE,
  Type.Unknown({ description: 'NDJSON, as `GET /backup` returns it.' }),
)

export const BACKUP_ROUTES = {
  'GET /backup': {
    id: 'getBackup',
    summary: 'Back up the whole catalog as one file',
    description: `The file is a snapshot of the catalog at one revision, which is in the header \`X-Rollcall-Revision\`. It is compressed for clients that accept gzip, and has these lines of JSON:

| line | content |
| --- | --- |
| first | \`{format: "rollcall-backup", version: 1, generation, revision, createdAt}\` |
| records | \`{k, v, lease?}\`, in the order of \`k\`; \`v\` is base64 |
| leases | \`{lease: {id, name, ttlMs, kind}}\` |
| last | \`{end: true, count, sha256, revision}\`: the number of records, and a checksum of all bytes before this line |

A file without the last line is incomplete, even if the HTTP status was 200. At most eight backups can be read at the same time.`,
    needs: 'read operator',
    query: {
      stale: switchFor(
        'if the catalog has lost its majority, return a backup that [may lack the last writes](backup.md#without-a-majority) instead of `unavailable`. That answer has `X-Rollcall-Stale`, and the `generation` in its first line is 0',
      ),
    },
    answers: { 200: File },
    errors: ['unavailable'],
  },
  'POST /restore': {
    id: 'restoreBackup',
    summary: 'Replace the content of the catalog, or one subtree, with a backup',
    description: `The body is the file, plain or with \`Content-Encoding: gzip\`, of up to 8 GiB (\`limits.restoreBodyMaxBytes\`). The node stores and checks the file, writes the new content beside the old content, and activates it in one step. If the restore fails before that step, the old content stays unchanged.
Afterwards every lease has its full ttl, and watchers receive \`resync\` with the reason \`restored\`.

The node answers when it shows the new content, or after one minute with \`X-Rollcall-View: behind\`. After the upload, the restore continues even if the client disconnects. \`invalid_backup\` names the first invalid line. After \`outcome_unknown\`, read \`GET /registry/v1/restore\`: if the generation has increased, the restore was done.

A [subtree](../operate/backup.md#restore-one-subtree) is restored with ordinary writes, which \`GET /registry/v1/restore\` does not show. The restore of a subtree can also return \`namespace_not_found\` if the backup lacks the path, \`invalid_parent\`, \`schema_violation\` and \`revision_conflict\`.`,
    needs: 'write operator',
    query: {
      ns: Optional.String('Restore only this namespace and the namespaces below it.'),
      dryRun: switchFor(
        'only check the file and the free space, and return the current `generation` and `revision`',
      ),
      consulServices: switchFor(
        "also restore the registrations of Consul's agent API that exist only in the backup, even if the registry [already has such registrations](backup.md#services-of-consuls-agent-api). Cannot be combined with `ns`",
      ),
    },
    body: File,
    answers: { 200: RestoreAnswer },
    errors: [
      'invalid_backup',
      'restore_in_progress',
      'engine_full',
      'unavailable',
      'outcome_unknown',
    ],
    example: { query: 'dryRun=1', body: '@backup.ndjson' },
  },
  'GET /restore': {
    id: 'getRestoreStatus',
    summary: 'The progress of a restore',
    needs: 'read operator',
    answers: { 200: RestoreStatus },
  },
} satisfies Routes
