# Made by `npm run generate` from dashboards/src/rules; do not edit.
groups:
  - name: shardnet-alerts
    rules:
      - alert: ShardnetShardNotCommitting
        expr: delta(shard:shardnet_height:max[1m]) <= 0 or (shard:shardnet_validators_up:sum == 0 unless on (namespace, testnet, generation, job, shard) shard:shardnet_height:max)
        for: 1m
        labels:
          severity: page
        annotations:
          summary: No new block in shard {{ $labels.shard }} of testnet {{ $labels.testnet }}
          description: A healthy shard makes a block a second even without work. Its transactions and every transfer to it wait.
          runbook_url: docs/how-to/runbooks/shard-not-committing.md
      - alert: ShardnetSafetyCheckFailed
        expr: shard:shardnet_disagreement:bool > 0 or changes(shard:shardnet_supply:amount[1m]) > 0
        for: 0s
        labels:
          severity: page
        annotations:
          summary: States differ, or money appeared or vanished, in shard {{ $labels.shard }} of testnet {{ $labels.testnet }}
          description: "Two validators have different states at one height, or the supply of the shard changed. Neither may ever happen: stop the load and keep every data folder."
          runbook_url: docs/how-to/runbooks/safety-check-failed.md
      - alert: ShardnetSkipRateHigh
        expr: shard:shardnet_skips:ratio > 0.2
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value | humanizePercentage }} of the views are skipped in shard {{ $labels.shard }} of testnet {{ $labels.testnet }}"
          description: One silent validator of four skips a quarter of the views; more points to the network or to overload.
          runbook_url: docs/how-to/runbooks/skip-rate-high.md
      - alert: ShardnetValidatorLagging
        expr: instance:shardnet_behind:seconds > 30 or shardnet_consensus_voting == 0 or up{job="shardnet-validator"} == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Behind, down or not voting: validator {{ $labels.instance }} of shard {{ $labels.shard }} of testnet {{ $labels.testnet }}"
          description: It does not help its shard to a quorum. A shard of n stops when more than (n - 1) / 3 of them are in this state.
          runbook_url: docs/how-to/runbooks/validator-lagging.md
      - alert: ShardnetOutboxStuck
        expr: shard:shardnet_outbox_lag:seconds > 60
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Messages to other shards wait for {{ $value | humanizeDuration }} in shard {{ $labels.shard }} of testnet {{ $labels.testnet }}
          description: "Debited amounts do not arrive. Nothing is lost: the messages are in the state of the shard and go on when the other shard answers."
          runbook_url: docs/how-to/runbooks/outbox-stuck.md
      - alert: ShardnetClockOffset
        expr: abs(instance:shardnet_clock_offset:seconds) > 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The clock is off by {{ $value | humanizeDuration }} at validator {{ $labels.instance }} of shard {{ $labels.shard }} of testnet {{ $labels.testnet }}
          description: Safety does not depend on clocks, but the times in blocks do, and with them what reports say about latency.
          runbook_url: docs/how-to/runbooks/clock-offset.md
      - alert: ShardnetEscrowOld
        expr: shard:shardnet_oldest_escrow_age:seconds > 1200
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: A deal has held money for {{ $value | humanizeDuration }} in shard {{ $labels.shard }} of testnet {{ $labels.testnet }}
          description: "No deadline is that far at a block a second. Nothing is lost: the deposits return when the shard passes the height of the deadline."
          runbook_url: docs/how-to/runbooks/escrow-old.md
      - alert: ShardnetQueueFull
        expr: instance:shardnet_turned_away:rate > 0 or instance:shardnet_dropped_frames:rate > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: A queue is full at validator {{ $labels.instance }} of shard {{ $labels.shard }} of testnet {{ $labels.testnet }}
          description: Clients are turned away, or frames to peers are dropped. Bounded queues are meant to do that under overload; without overload a peer or the processor is slow.
          runbook_url: docs/how-to/runbooks/queue-full.md
      - alert: ShardnetEventLoopLag
        expr: shardnet_process_event_loop_delay_p99_seconds > 0.5
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The event loop stalls for {{ $value | humanizeDuration }} at validator {{ $labels.instance }} of shard {{ $labels.shard }} of testnet {{ $labels.testnet }}
          description: Votes leave late, views time out. The machine is too small or shared.
          runbook_url: docs/how-to/runbooks/event-loop-lag.md
      - alert: ShardnetDiskFilling
        expr: instance:shardnet_log_used:ratio > 0.8 or (predict_linear(shardnet_log_used_bytes[30m], 14400) > shardnet_log_budget_bytes and instance:shardnet_log_used:ratio > 0.4 unless shardnet_epoch > 0)
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Log and snapshots outgrow the disk budget at validator {{ $labels.instance }} of shard {{ $labels.shard }} of testnet {{ $labels.testnet }}
          description: The state has grown, the disk has less room than the budget, or the log is not pruned. At its budget a validator stops in good order.
          runbook_url: docs/how-to/runbooks/disk-filling.md
      - alert: ShardnetOperatorNotReconciling
        expr: max by (cluster, job) (up{job="shardnet-operator"}) == 0 or max by (cluster, job) (shardnet_operator_is_leader) == 0 or max by (cluster, job) (shardnet_operator_watch_age_seconds) > 300 or sum by (cluster, job) (rate(shardnet_operator_reconcile_errors_total[5m])) > 0.5 * sum by (cluster, job) (rate(shardnet_operator_reconcile_seconds_count[5m]))
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The operator of cluster {{ $labels.cluster }} does not do its work
          description: Validators go on without it. Changes of testnets, faults, load tests and time limits wait.
          runbook_url: docs/how-to/runbooks/operator-not-reconciling.md
      - alert: ShardnetGeneratorLimited
        expr: shardnet_load_limited == 1 and shardnet_load_running == 1
        for: 0s
        labels:
          severity: info
        annotations:
          summary: The load generator, not testnet {{ $labels.testnet }}, limits the run
          description: Transactions leave late or not at all. Figures of rate and latency would be those of the generator, so the run gets no verdict.
          runbook_url: docs/how-to/runbooks/generator-limited.md
      - alert: ShardnetBudgetExceeded
        expr: testnet:shardnet_cost:total > on (testnet) group_left () testnet:shardnet_budget:total * 0.8
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Testnet {{ $labels.testnet }} has used four fifths of its budget
          description: Price per hour times age. It is an estimate; the bill of the cloud decides.
          runbook_url: docs/how-to/runbooks/budget-exceeded.md
