import type { Routes } from './route.ts'

export const BACKUP_ROUTES = {} satisfies Routes
