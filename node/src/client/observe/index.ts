export { type Answer, type History, updatePollHistory, type Reply } from './history.ts'
export {
  type Availability,
  AVAILABILITIES,
  sortBySeverity,
  isSymptomReason,
  judgeShard,
  judgeTestnet,
  type LinkProblem,
  type Member,
  sortProblemsBySpecificity,
  findHighestReachedByAThird,
  type ShardObservation,
  type ShardState,
  type ShardVerdict,
  type ShownState,
  chooseShownState,
  SYMPTOMS,
  type TestnetVerdict,
} from './judge.ts'
export {
  truncateUnreachablePeers,
  LinkSurvey,
  UNREACHABLE_AFTER_MS,
  UNREACHABLE_MAX,
  excludeLoopback,
  canConnect,
} from './link-survey.ts'
export { Poller, type PollTarget } from './poll.ts'
export {
  EVERY_SHARD_COMMITS,
  describeActiveFault,
  describeMemberProblem,
  prefixShardName,
  countOtherShards,
  type OtherShards,
  describeMissingQuorum,
  formatWholeSeconds,
  describeShardHealth,
  describeCpuStarvation,
  formatStateSummary,
  formatValidatorNames,
  describeTestnetHealth,
} from './sentences.ts'
