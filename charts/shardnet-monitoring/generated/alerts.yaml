# Made by `npm run generate` from dashboards/src/rules; do not edit.
groups:
  - name: shardnet-alerts
    rules:
      - alert: ShardnetShardNotCommitting
        expr: ((shard:shardnet_committing:bool == 0 unless (shard:shardnet_ready_validators:max > 0 unless on (namespace, testnet, generation, job, shard) up{job="shardnet-validator"} unless on (namespace, testnet, generation, job) generation:shardnet_started:timestamp)) and on (namespace, testnet, generation, job) generation:shardnet_current:bool == 1) unless on (namespace, testnet, job) ((testnet:shardnet_lifecycle:phase == 0 unless on (namespace, testnet, job) generation:shardnet_started:timestamp) or testnet:shardnet_lifecycle:phase >= 2)
        for: 1m
        labels:
          severity: page
        annotations:
          summary: No new block in shard {{ $labels.shard }} of testnet {{ $labels.testnet }} (generation {{ $labels.generation }})
          description: A healthy shard commits blocks even when idle, by default one every 9 s. Either the height of this one is constant, or none of its validators answers. Its transactions and all transfers to it are delayed.
          runbook_url: docs/how-to/runbooks.md#shardnetshardnotcommitting
      - alert: ShardnetSafetyCheckFailed
        expr: shard:shardnet_disagreement:bool > 0 or changes(shard:shardnet_supply:amount[1m]) > 0
        for: 0s
        labels:
          severity: page
        annotations:
          summary: State mismatch or changed supply in shard {{ $labels.shard }} of testnet {{ $labels.testnet }} (generation {{ $labels.generation }})
          description: "Two validators have different states at one height, or the supply of the shard changed. Both are safety violations: stop the load and keep every data folder."
          runbook_url: docs/how-to/runbooks.md#shardnetsafetycheckfailed
      - alert: ShardnetReshardingStuck
        expr: count_values by (namespace, testnet, generation, job) ("attempt", max by (namespace, testnet, generation, job) ((shard:shardnet_drain:attempt and shard:shardnet_drain:round > 0) and on (namespace, testnet, generation, job) generation:shardnet_current:bool == 1))
        for: 5m
        labels:
          severity: page
        annotations:
          summary: Testnet {{ $labels.testnet }} stays stopped in attempt {{ $labels.attempt }} of a resharding
          description: The drain neither ends nor is cancelled, or the successor does not start. Transactions are refused. Nothing is lost as long as the predecessor is kept.
          runbook_url: docs/how-to/runbooks.md#shardnetreshardingstuck
      - alert: ShardnetLinkDown
        expr: max by (namespace, testnet, from, to) (shardnet_link_down)
        for: 1m
        labels:
          severity: page
        annotations:
          summary: Testnet {{ $labels.testnet }} has no connections{{ with $labels.from }} from cluster {{ . }}{{ end }} to validators{{ with $labels.to }} in cluster {{ . }}{{ end }}
          description: Transfers, votes, load generators or a resharding may need that link. The status of the Testnet names an address that does not answer.
          runbook_url: docs/how-to/runbooks.md#shardnetlinkdown
      - alert: ShardnetClusterUnreachable
        expr: (max by (cluster) (up{job=~"shardnet-validator|shardnet-member"}) == 0 and max by (cluster) (up{job="shardnet-operator"}) == 0)
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: No validator and no operator answers Prometheus{{ with $labels.cluster }} in cluster {{ . }}{{ end }}
          description: The cluster is down, or only the way to it. Its validators may still be voting, although the boards count them as down.
          runbook_url: docs/how-to/runbooks.md#shardnetclusterunreachable
      - alert: ShardnetValidatorsMissing
        expr: ((shard:shardnet_validators:count - (count by (namespace, testnet, generation, job, shard) (up{job="shardnet-validator"}) or 0 * shard:shardnet_validators:count) > 0) and on (namespace, testnet, generation, job) generation:shardnet_current:bool == 1) unless on (namespace, testnet, job) ((testnet:shardnet_lifecycle:phase == 0 unless on (namespace, testnet, job) generation:shardnet_started:timestamp) or testnet:shardnet_lifecycle:phase >= 2)
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Prometheus finds no pod for {{ $value }} of the validators in shard {{ $labels.shard }} of testnet {{ $labels.testnet }} (generation {{ $labels.generation }})
          description: The pods are gone or cannot be scheduled, or this Prometheus does not scrape their cluster.
          runbook_url: docs/how-to/runbooks.md#shardnetvalidatorsmissing
      - alert: ShardnetValidatorLagging
        expr: ((instance:shardnet_behind:seconds > 30 or shardnet_consensus_voting == 0 or (up{job="shardnet-validator"} == 0 unless on (cluster) (max by (cluster) (max_over_time(up{job=~"shardnet-validator|shardnet-member"}[1m])) == 0 and max by (cluster) (max_over_time(up{job="shardnet-operator"}[1m])) == 0))) and on (namespace, testnet, generation, job) generation:shardnet_current:bool == 1) unless on (namespace, testnet, job) ((testnet:shardnet_lifecycle:phase == 0 unless on (namespace, testnet, job) generation:shardnet_started:timestamp) or testnet:shardnet_lifecycle:phase >= 2)
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Behind, down or not voting: validator {{ $labels.instance }} of shard {{ $labels.shard }} of testnet {{ $labels.testnet }} (generation {{ $labels.generation }})"
          description: Unless only its scrapes fail, the validator does not count towards the quorum. A shard of n validators stops when more than (n - 1) / 3 are in this state.
          runbook_url: docs/how-to/runbooks.md#shardnetvalidatorlagging
      - alert: ShardnetTestnetNotStarting
        expr: (testnet:shardnet_lifecycle:phase == 0 unless on (namespace, testnet, job) generation:shardnet_started:timestamp)
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: Testnet {{ $labels.testnet }} has not started
          description: Some of its validators have never been ready, and a shard has no block yet. Its machines cost money meanwhile.
          runbook_url: docs/how-to/runbooks.md#shardnettestnetnotstarting
      - alert: ShardnetOperatorDown
        expr: (cluster:shardnet_operator_leaders:sum == 0 or group by (cluster, job) (last_over_time(shardnet_testnets[1d])) unless on (cluster) shardnet_testnets or absent(cluster:shardnet_operator_leaders:sum)) unless on (cluster) (max by (cluster) (max_over_time(up{job=~"shardnet-validator|shardnet-member"}[1m])) == 0 and max by (cluster) (max_over_time(up{job="shardnet-operator"}[1m])) == 0)
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: No leading operator is seen{{ with $labels.cluster }} in cluster {{ . }}{{ end }}
          description: Validators keep running, but statuses are stale, and changes, faults, load tests and expiry wait. Alerts go by what was last wanted.
          runbook_url: docs/how-to/runbooks.md#shardnetoperatordown
      - alert: ShardnetRpcNodeNotServing
        expr: max by (namespace, testnet) (testnet:shardnet_lifecycle:phase == 1) unless on (namespace, testnet) (up{job="shardnet-rpc-node"} == 1 unless on (namespace, testnet) shardnet_rpcnode_chain_served == 0) unless on (namespace, testnet) up{job="shardnet-program"}
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The RPC node of testnet {{ $labels.testnet }} is down, or does not serve a chain
          description: Clients of the URL get errors, while the validators go on. Blocks that they prune meanwhile are missing from the history for good.
          runbook_url: docs/how-to/runbooks.md#shardnetrpcnodenotserving
      - alert: ShardnetSkipRateHigh
        expr: shard:shardnet_skips:ratio > 0.2
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value | humanizePercentage }} of the views are skipped in shard {{ $labels.shard }} of testnet {{ $labels.testnet }} (generation {{ $labels.generation }})"
          description: One unreachable validator of four causes a quarter of the views to be skipped. A higher share points to the network or to overload.
          runbook_url: docs/how-to/runbooks.md#shardnetskipratehigh
      - alert: ShardnetOutboxStuck
        expr: (shard:shardnet_outbox_lag:seconds > 60) and on (namespace, testnet, generation, job) generation:shardnet_current:bool == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Messages to other shards wait for {{ $value | humanizeDuration }} in shard {{ $labels.shard }} of testnet {{ $labels.testnet }} (generation {{ $labels.generation }})
          description: "Debited amounts are not credited yet. Nothing is lost: the messages are part of the shard state and are delivered when the destination recovers."
          runbook_url: docs/how-to/runbooks.md#shardnetoutboxstuck
      - alert: ShardnetClockOffset
        expr: abs(instance:shardnet_clock_offset:seconds) > 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The clock is off by {{ $value | humanizeDuration }} at validator {{ $labels.instance }} of shard {{ $labels.shard }} of testnet {{ $labels.testnet }} (generation {{ $labels.generation }})
          description: Safety does not depend on clocks, but block timestamps and reported latencies do.
          runbook_url: docs/how-to/runbooks.md#shardnetclockoffset
      - alert: ShardnetReconfigurationStuck
        expr: count_values by (namespace, testnet, generation, job, shard) ("configuration", ((floor(quantile by (namespace, testnet, generation, job, shard) (0.5, shardnet_membership_configuration)) < on (namespace, testnet, generation, job) group_left () max by (namespace, testnet, generation, job) (shardnet_membership_configuration)) or ((floor(quantile by (namespace, testnet, generation, job, shard) (0.5, shardnet_membership_configuration)) and quantile by (namespace, testnet, generation, job, shard) (0.5, shardnet_membership_reconfiguring) == 1) unless on (namespace, testnet, generation, job) (floor(quantile by (namespace, testnet, generation, job, shard) (0.5, shardnet_membership_configuration)) < on (namespace, testnet, generation, job) group_left () max by (namespace, testnet, generation, job) (shardnet_membership_configuration)))) and on (namespace, testnet, generation, job) generation:shardnet_current:bool == 1)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Configuration {{ $labels.configuration }} does not end in shard {{ $labels.shard }} of testnet {{ $labels.testnet }} (generation {{ $labels.generation }})
          description: This shard has not changed to the next configuration, so its new keys cannot vote, or other committees lack the members that it has to release. Or it is shard 0, and cannot end its draw or misses a report. No further key joins, and no validator moves.
          runbook_url: docs/how-to/runbooks.md#shardnetreconfigurationstuck
      - alert: ShardnetEscrowOld
        expr: shard:shardnet_oldest_escrow_age:seconds > 4200
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: A deal has held money for {{ $value | humanizeDuration }} in shard {{ $labels.shard }} of testnet {{ $labels.testnet }} (generation {{ $labels.generation }})
          description: "At one block per second every deal reaches its deadline sooner. Nothing is lost: the deposits are refunded when the shard passes the deadline height."
          runbook_url: docs/how-to/runbooks.md#shardnetescrowold
      - alert: ShardnetQueueFull
        expr: ((instance:shardnet_turned_away:rate > 0 or instance:shardnet_held_back:rate > 0 or instance:shardnet_dropped_frames:rate > 0) unless on (namespace, testnet, generation, job, shard) min_over_time(shard:shardnet_height:max[5m]) == 0) and on (namespace, testnet, generation, job) generation:shardnet_current:bool == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: A queue is full at validator {{ $labels.instance }} of shard {{ $labels.shard }} of testnet {{ $labels.testnet }} (generation {{ $labels.generation }})
          description: Client transactions are held back or refused, or frames to peers are dropped. That is expected under overload; otherwise a peer or the CPU is slow.
          runbook_url: docs/how-to/runbooks.md#shardnetqueuefull
      - alert: ShardnetEventLoopLag
        expr: shardnet_process_event_loop_delay_p99_seconds > 0.5
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The event loop stalls for {{ $value | humanizeDuration }} at validator {{ $labels.instance }} of shard {{ $labels.shard }} of testnet {{ $labels.testnet }} (generation {{ $labels.generation }})
          description: Votes are sent late and views time out. The machine is probably too small or shared.
          runbook_url: docs/how-to/runbooks.md#shardneteventlooplag
      - alert: ShardnetDiskFilling
        expr: instance:shardnet_log_used:ratio > 0.8 or (predict_linear(shardnet_log_used_bytes[30m], 14400) > shardnet_log_budget_bytes and instance:shardnet_log_used:ratio > 0.4 unless shardnet_epoch > 0)
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Log and snapshots outgrow the disk budget at validator {{ $labels.instance }} of shard {{ $labels.shard }} of testnet {{ $labels.testnet }} (generation {{ $labels.generation }})
          description: The state has grown, the disk is smaller than the budget, or the log is not pruned. A validator that reaches its budget refuses transactions until it can prune.
          runbook_url: docs/how-to/runbooks.md#shardnetdiskfilling
      - alert: ShardnetChainNearlyFull
        expr: (max by (namespace, testnet, generation, job, shard, chain) (shardnet_evm_cells / shardnet_evm_cells_limit) > 0.9) and on (namespace, testnet, generation, job) generation:shardnet_current:bool == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Ethereum chain {{ $labels.chain }} in shard {{ $labels.shard }} of testnet {{ $labels.testnet }} (generation {{ $labels.generation }}) is nearly full
          description: The chain has more than 90 % of its cells, and none is ever removed. A full chain refuses transactions that need a new account, storage slot or contract.
          runbook_url: docs/how-to/runbooks.md#shardnetchainnearlyfull
      - alert: ShardnetOperatorNotReconciling
        expr: max by (cluster, job) (shardnet_operator_watch_age_seconds) > 300 or sum by (cluster, job) (rate(shardnet_operator_reconcile_errors_total[5m])) > 0.5 * sum by (cluster, job) (rate(shardnet_operator_reconcile_seconds_count[5m]))
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The operator{{ with $labels.cluster }} of cluster {{ . }}{{ end }} is not reconciling
          description: Validators keep running, but changes to testnets, faults, load tests and expiry are delayed.
          runbook_url: docs/how-to/runbooks.md#shardnetoperatornotreconciling
      - alert: ShardnetGeneratorLimited
        expr: shardnet_load_limited == 1 and shardnet_load_running == 1
        for: 0s
        labels:
          severity: info
        annotations:
          summary: The load generator, not testnet {{ $labels.testnet }}, limits the run
          description: Transactions are sent late or not at all. Rate and latency describe the generator, so criteria on them stay undecided.
          runbook_url: docs/how-to/runbooks.md#shardnetgeneratorlimited
      - alert: ShardnetBudgetExceeded
        expr: sum by (cluster) (namespace:shardnet_cost:total) > on () group_left () 0.8 * max(cluster:shardnet_budget:total)
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: The clusters{{ with $labels.cluster }} of hub {{ . }}{{ end }} have used 80 % of their budget
          description: The cost is estimated from the hourly prices of each Cluster since its creation, with or without a testnet. The actual cloud bill may differ.
          runbook_url: docs/how-to/runbooks.md#shardnetbudgetexceeded
      - alert: ShardnetFaultActive
        expr: max by (namespace, testnet) (max_over_time(shardnet_fault_active[5m]))
        for: 0s
        labels:
          severity: info
        annotations:
          summary: A fault is injected into testnet {{ $labels.testnet }}, or has just ended
          description: Stopped validators and stalled shards of this testnet may be planned. An Alertmanager can inhibit their alerts by this one.
          runbook_url: docs/how-to/runbooks.md#shardnetfaultactive
