import type { Routes } from './route.ts'

export const OVERVIEW_ROUTES = {} satisfies Routes
