/**
 * The frame of all pages: navigation, the state of the node, and the current page.
 *
 * @module
 */

import type { Area } from '@rollcall/protocol'
import { Fragment, lazy, Suspense, useMemo, useState, type ReactNode } from 'react'
import { readingSome, useMay } from '../live/identity.ts'
import { roll, status, trouble, useTotal } from '../live/roll.ts'
import { BackupPage } from '../pages/cluster/backup.tsx'
import { GroupPage, GroupsPage } from '../pages/coordination/groups.tsx'
import { InstancePage } from '../pages/services/instance.tsx'
import { LeadersPage } from '../pages/coordination/leaders.tsx'
import { LeasePage, LeasesPage } from '../pages/coordination/leases.tsx'
import { ServicePage } from '../pages/services/service.tsx'
import { ServicesPage } from '../pages/services/services.tsx'
import { SessionPage } from '../pages/coordination/sessions.tsx'
import { Outcome } from '../parts/action.tsx'
import { Dialog } from '../parts/dialog.tsx'
import { hasDraft } from '../parts/drafts.ts'
import { Failure, Page } from '../parts/page.tsx'
import { route, to, type PageName, type Params } from '../parts/route.ts'
import { State } from '../parts/squares.tsx'
import { count, number } from '../parts/text.tsx'
import { openSearch } from './search.tsx'
import { SignInAgain } from './sign-in-again.tsx'
import { Account, SignIn, useSignIn } from './sign-in.tsx'

type PageView = (params: Params) => ReactNode

const AuditPage = onDemand(async () => (await import('../pages/access/index.ts')).AuditPage)
const PrincipalPage = onDemand(async () => (await import('../pages/access/index.ts')).PrincipalPage)
const PrincipalsPage = onDemand(
  async () => (await import('../pages/access/index.ts')).PrincipalsPage,
)
const ChangesPage = onDemand(async () => (await import('../pages/changes/index.ts')).ChangesPage)
const ClusterPage = onDemand(async () => (await import('../pages/cluster/cluster.tsx')).ClusterPage)
const MachinePage = onDemand(async () => (await import('../pages/resources/index.ts')).MachinePage)
const MachinesPage = onDemand(
  async () => (await import('../pages/resources/index.ts')).MachinesPage,
)
const NamespacesPage = onDemand(
  async () => (await import('../pages/resources/index.ts')).NamespacesPage,
)
const ResourcePage = onDemand(
  async () => (await import('../pages/resources/index.ts')).ResourcePage,
)
const ImportPage = onDemand(
  async () => (await import('../pages/transfer/with-inventory.ts')).ImportPage,
)
const KeysPage = onDemand(async () => (await import('../pages/keys/index.ts')).KeysPage)
const KeyPage = onDemand(async () => (await import('../pages/keys/index.ts')).KeyPage)
const TransferPage = onDemand(async () => (await import('../pages/keys/index.ts')).TransferPage)
const ApplicationsPage = onDemand(
  async () => (await import('../pages/sentinel/apps.tsx')).ApplicationsPage,
)
const ApplicationPage = onDemand(
  async () => (await import('../pages/sentinel/apps.tsx')).ApplicationPage,
)

/** Each page, and the entry of the navigation to which it belongs. */
const PAGES: Readonly<Record<PageName, readonly [PageView, PageName]>> = {
  services: [ServicesPage, 'services'],
  service: [ServicePage, 'services'],
  instance: [InstancePage, 'services'],
  changes: [ChangesPage, 'changes'],
  machines: [MachinesPage, 'machines'],
  machine: [MachinePage, 'machines'],
  namespaces: [NamespacesPage, 'namespaces'],
  resource: [ResourcePage, 'namespaces'],
  import: [ImportPage, 'namespaces'],
  keys: [KeysPage, 'keys'],
  key: [KeyPage, 'keys'],
  transfer: [TransferPage, 'keys'],
  leases: [LeasesPage, 'leases'],
  lease: [LeasePage, 'leases'],
  session: [SessionPage, 'leases'],
  leaders: [LeadersPage, 'leaders'],
  groups: [GroupsPage, 'groups'],
  group: [GroupPage, 'groups'],
  sentinel: [ApplicationsPage, 'sentinel'],
  application: [ApplicationPage, 'sentinel'],
  cluster: [ClusterPage, 'cluster'],
  backup: [BackupPage, 'backup'],
  audit: [AuditPage, 'audit'],
  principals: [PrincipalsPage, 'principals'],
  principal: [PrincipalPage, 'principals'],
}

type Entry = readonly [page: PageName, text: string, heading: string, areas: readonly Area[]]

/** An entry is offered to a principal that may read something in one of its areas. */
const ENTRIES: readonly Entry[] = [
  ['services', 'Services', '', ['services']],
  ['machines', 'Machines', '', ['namespaces']],
  ['sentinel', 'Sentinel', '', ['sentinel']],
  ['changes', 'Changes', '', ['services', 'keys', 'namespaces', 'sentinel']],
  ['namespaces', 'Namespaces', 'Catalog', ['namespaces']],
  ['keys', 'Keys', 'Catalog', ['keys']],
  ['leases', 'Leases and sessions', 'Catalog', ['keys', 'coordination', 'operator']],
  ['leaders', 'Leaders and locks', 'Coordination', ['coordination']],
  ['groups', 'Worker groups', 'Coordination', ['coordination']],
  ['cluster', 'Cluster', 'Registry', ['operator']],
  ['backup', 'Backup', 'Registry', ['operator']],
  ['principals', 'Principals', 'Registry', ['operator']],
  ['audit', 'Audit log', 'Registry', ['operator']],
]

function useEntries(): readonly Entry[] {
  const may = useMay()
  return ENTRIES.filter(([, , , areas]) => areas.map(readingSome).some(may))
}

/**
 * Returns the home page: the first offered page other than Changes, which any area of rights
 * offers.
 */
function homeOf(offered: readonly PageName[]): PageName | undefined {
  return offered.find((page) => page !== 'changes')
}

export function App(): ReactNode {
  const signIn = useSignIn()
  const isSignedOut = signIn !== undefined
  const keepsPage = useMemo(() => isSignedOut && hasDraft(), [isSignedOut])
  if (signIn && !keepsPage) return <SignIn {...signIn} />
  return (
    <>
      <Shell isHidden={isSignedOut} />
      {signIn && <SignInAgain {...signIn} />}
    </>
  )
}

function Shell({ isHidden }: { readonly isHidden: boolean }): ReactNode {
  const { page: asked, params, visit } = route.use()
  const offered = useEntries().map(([name]) => name)
  const page = location.hash === '' ? (homeOf(offered) ?? asked) : asked
  const problem = trouble.use()
  const env = status.useOnly((node) => node?.env ?? 'default')
  const hasAnswered = roll.useOnly((all) => all !== undefined) || problem !== undefined
  const [Named, entry] = Object.hasOwn(PAGES, page) ? PAGES[page as PageName] : [UnknownPage]
  // The page of a machine also lists services.
  const isOffered =
    entry === undefined ||
    offered.includes(entry) ||
    (page === 'machine' && offered.includes('services'))
  const Current = isOffered ? Named : ForbiddenPage
  return (
    <div className="shell" hidden={isHidden}>
      <Navigation current={entry} />
      <main>
        <button className="find" onClick={openSearch}>
          Find a service, instance, machine or key <kbd>/</kbd>
        </button>
        <Outcome />
        <Warning />
        {hasAnswered && <Current env={env} {...params} key={visit} />}
      </main>
      <Dialog />
    </div>
  )
}

function Navigation({ current }: { readonly current: PageName | undefined }): ReactNode {
  const node = status.use()
  const isLive = trouble.use() === undefined
  const entries = useEntries()
  const [isOpen, setOpen] = useState(false)
  const [leases, sessions = 0] = [useTotal('leases'), useTotal('sessions')]
  const counts: Partial<Record<PageName, number | undefined>> = {
    keys: useTotal('keys'),
    leases: leases === undefined ? undefined : leases + sessions,
    cluster: node?.members,
  }
  return (
    <header className={isOpen ? 'open' : undefined}>
      <a className="brand" href={to(homeOf(entries.map(([page]) => page)) ?? 'services')}>
        <img src="icon.svg" alt="" width={20} height={20} />
        Rollcall
      </a>
      <button
        className="menu"
        aria-expanded={isOpen}
        aria-controls="pages"
        onClick={() => setOpen(!isOpen)}
      >
        Menu
      </button>
      <nav id="pages" onClick={() => setOpen(false)}>
        {entries.map(([page, text, heading], at) => (
          <Fragment key={page}>
            {heading && heading !== entries[at - 1]?.[2] && <small>{heading}</small>}
            <a href={to(page)} aria-current={page === current && 'page'}>
              {text} {counts[page] !== undefined && <span>{number(counts[page])}</span>}
            </a>
          </Fragment>
        ))}
        {entries.at(-1)?.[2] !== 'Registry' && <small>Registry</small>}
        <a href="manual/docs/README.html">Manual</a>
      </nav>
      <div className="health">
        {node && isLive && (
          <a href={entries.some(([page]) => page === 'cluster') ? to('cluster') : undefined}>
            <State state={node.alive === node.members ? 'up' : 'held'}>
              {node.alive} of {count(node.members, 'node')} alive
            </State>
            <small>
              {node.node} in {node.zone}
            </small>
          </a>
        )}
        <Account />
      </div>
    </header>
  )
}

/** Says why the page may be outdated. */
function Warning(): ReactNode {
  const problem = trouble.use()
  const node = status.use()
  const message = [
    problem?.kind === 'refused' && problem.message,
    problem &&
      'The node does not answer. This page shows its last state, and reconnects by itself.',
    node?.isolated && 'This node is cut off from most members, so its lists may be outdated.',
    node &&
      node.catalog !== 'ok' &&
      `The catalog (keys, namespaces and locks) is ${node.catalog}, and accepts no writes. Service discovery keeps working.`,
    node?.unreachableZones.map((zone) => `No changes arrive from site ${zone}.`).join(' '),
  ].find(Boolean)
  return message && <Failure error={{ message }} />
}

/**
 * Loads a page's script on the first visit. Loading fails if the node has been upgraded meanwhile,
 * because the upgrade renames the script.
 */
function onDemand(load: () => Promise<PageView>): PageView {
  const Loaded = lazy(async () => ({ default: await load().catch(() => UnloadedPage) }))
  return (params) => (
    <Suspense>
      <Loaded {...params} />
    </Suspense>
  )
}

function UnloadedPage(_params: Params): ReactNode {
  return <Page title="Not loaded" lead="The node did not send this page. Reload the tab." />
}

function UnknownPage(): ReactNode {
  return (
    <Page title="Unknown page" lead="Check the address, or choose a page from the navigation." />
  )
}

function ForbiddenPage(): ReactNode {
  const [, entry] = PAGES[route.use().page as PageName]
  const areas = ENTRIES.find(([page]) => page === entry)?.[3] ?? []
  return (
    <Page
      title="No access"
      lead={`You may not read this page. Sign in with another token, or ask an operator for a rule in the access file that lets you read the area ${areas.join(' or ')}.`}
    />
  )
}
