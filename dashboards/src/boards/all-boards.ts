import type { Board } from './board.ts'
import { consensus } from './consensus.ts'
import { crossShard } from './cross-shard.ts'
import { loadTest } from './load-test.ts'
import { membership } from './membership.ts'
import { network } from './network.ts'
import { operatorBoard } from './operator.ts'
import { overview } from './overview.ts'
import { runsBoard } from './runs.ts'
import { shardBoard } from './shard.ts'

/** All dashboards, from the overview to the details. `renderDashboard` renders each for Grafana. */
export const allBoards: readonly Board[] = [
  overview,
  shardBoard,
  consensus,
  crossShard,
  membership,
  network,
  loadTest,
  runsBoard,
  operatorBoard,
]
