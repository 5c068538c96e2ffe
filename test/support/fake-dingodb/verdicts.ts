import type { Trouble } from './troubles'

interface Verdict {
  /** Severity and kind of each problem, in order. */
  readonly all: readonly string[]
  /** Before replicas and locks are read. Default: `all`. */
  readonly atOnce?: readonly string[]
}

/** What Overview, `doctor`, `status` and the assistant must all say 25 s after each trouble began. */
export const verdicts: Readonly<Record<Trouble, Verdict>> = {
  'store-down': { all: ['error store-offline', 'warning degraded'] },
  'store-suspended': { all: ['error store-offline', 'warning degraded'] },
  'two-stores-down': {
    all: ['error store-offline', 'error no-leader', 'warning tables-unreadable'],
    atOnce: ['error store-offline', 'error no-leader'],
  },
  'leading-coordinator-down': { all: ['warning coordinator-offline'] },
  'store-unreachable': { all: ['error store-not-reached'] },
  'disk-nearly-full': { all: ['error read-only'] },
  'memory-nearly-full': { all: ['error read-only'] },
  'read-only-by-hand': { all: ['error forced-read-only'] },
  'gc-off': { all: ['warning gc-stopped'] },
  'safe-point-stuck': { all: ['warning safe-point-stuck'] },
  'timestamps-stalled': { all: ['error timestamps-stalled'] },
  'timestamps-without-leader': { all: ['error timestamps-stalled'] },
  'lock-of-three-hours': { all: ['warning old-locks'], atOnce: [] },
  'lock-holds-safe-point': { all: ['warning locks-hold-gc'], atOnce: [] },
  'split-failing': { all: ['warning job-stuck'] },
  'split-cancelled': { all: ['warning orphan-region'], atOnce: [] },
  'region-on-no-store': { all: ['error region-on-no-store'], atOnce: ['error no-leader'] },
  'unknown-region': { all: ['error unknown-region', 'error hole'], atOnce: [] },
}
