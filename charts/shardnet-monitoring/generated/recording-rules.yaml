# Made by `npm run generate` from dashboards/src/rules; do not edit.
groups:
  - name: shardnet
    rules:
      - record: shard:shardnet_desired_validators:max
        expr: label_replace(max by (namespace, testnet, generation, job, shard, cluster) (shardnet_shard_desired_validators), "job", "shardnet-validator", "", "") or shard:shardnet_desired_validators:max unless on (cluster) shardnet_testnets and on (cluster) last_over_time(shardnet_testnets[1d])
      - record: shard:shardnet_ready_validators:max
        expr: label_replace(max by (namespace, testnet, generation, job, shard) (shardnet_shard_ready_validators), "job", "shardnet-validator", "", "")
      - record: testnet:shardnet_lifecycle:phase
        expr: label_replace(max by (namespace, testnet, job, cluster) (shardnet_testnet_phase), "job", "shardnet-validator", "", "") or testnet:shardnet_lifecycle:phase unless on (cluster) shardnet_testnets and on (cluster) last_over_time(shardnet_testnets[1d])
      - record: testnet:shardnet_age:seconds
        expr: time() - label_replace(max by (namespace, testnet, job) (shardnet_testnet_created_timestamp_seconds), "job", "shardnet-validator", "", "")
      - record: testnet:shardnet_verdict:code
        expr: label_replace(max by (namespace, testnet, job) (0 * shardnet_testnet_verdict{verdict="Passed"} or 1 * shardnet_testnet_verdict{verdict="Failed"} or 2 * shardnet_testnet_verdict{verdict="Invalid"} or 3 * shardnet_testnet_verdict{verdict="NotSteady"} or 4 * shardnet_testnet_verdict{verdict="GeneratorLimited"} or 5 * shardnet_testnet_verdict{verdict="ClockJumped"} or 6 * shardnet_testnet_verdict{verdict="Aborted"} or 7 * shardnet_testnet_verdict{verdict="Undecided"} or 8 * shardnet_testnet_verdict{verdict="Overloaded"} or 9 * shardnet_testnet_verdict{verdict="Error"}), "job", "shardnet-validator", "", "")
      - record: cluster:shardnet_operator_leaders:sum
        expr: sum by (cluster, job) (shardnet_operator_is_leader) or group by (cluster, job) (shardnet_testnets) or 0 * group by (cluster, job) (last_over_time(up{job="shardnet-operator"}[1d]))
      - record: namespace:shardnet_price:per_hour
        expr: label_replace(max by (namespace, job, member, cluster) (shardnet_cluster_price_per_hour_dollars), "job", "shardnet-validator", "", "") or namespace:shardnet_price:per_hour unless on (cluster) shardnet_testnets and on (cluster) last_over_time(shardnet_testnets[1d])
      - record: namespace:shardnet_cluster_created:timestamp
        expr: label_replace(max by (namespace, job, member, cluster) (shardnet_cluster_created_timestamp_seconds), "job", "shardnet-validator", "", "") or namespace:shardnet_cluster_created:timestamp unless on (cluster) shardnet_testnets and on (cluster) last_over_time(shardnet_testnets[1d])
      - record: namespace:shardnet_cost:total
        expr: last_over_time(namespace:shardnet_cost:total[1d]) + (time() - ((timestamp(namespace:shardnet_cost:total) or max_over_time(timestamp(namespace:shardnet_cost:total)[1d:1m])) >= namespace:shardnet_cluster_created:timestamp)) / 3600 * namespace:shardnet_price:per_hour or (time() - namespace:shardnet_cluster_created:timestamp) / 3600 * namespace:shardnet_price:per_hour
      - record: shard:shardnet_height:max
        expr: max by (namespace, testnet, generation, job, shard) (shardnet_consensus_committed_height)
      - record: shard:shardnet_height:rate
        expr: clamp_min(quantile by (namespace, testnet, generation, job, shard) (0.5, deriv(shardnet_consensus_committed_height[2m])), 0)
      - record: shard:shardnet_validators:count
        expr: max by (namespace, testnet, generation, job, shard) (shard:shardnet_desired_validators:max) or count by (namespace, testnet, generation, job, shard) (up{job="shardnet-validator"})
      - record: shard:shardnet_validators_up:sum
        expr: sum by (namespace, testnet, generation, job, shard) (up{job="shardnet-validator"}) or 0 * shard:shardnet_validators:count
      - record: shard:shardnet_committing:bool
        expr: max by (namespace, testnet, generation, job, shard) (shardnet_program_idle) == 1 or ((delta(shard:shardnet_height:max[1m]) > bool 0 or shard:shardnet_committing:bool) and shard:shardnet_height:max) or (0 * shard:shardnet_validators:count unless shard:shardnet_height:max)
      - record: shard:shardnet_results:rate
        expr: quantile by (namespace, testnet, generation, job, shard, result) (0.5, rate(shardnet_ledger_results_total{id=""}[2m]) or (irate(shardnet_ledger_results_total{id!=""}[2m]) and shardnet_ledger_results_total{id!=""}))
      - record: shard:shardnet_submitted:rate
        expr: sum by (namespace, testnet, generation, job, shard) (rate(shardnet_rpc_submitted_transactions_total{id=""}[2m]) or (irate(shardnet_rpc_submitted_transactions_total{id!=""}[2m]) and shardnet_rpc_submitted_transactions_total{id!=""}))
      - record: shard:shardnet_skips:ratio
        expr: clamp_max(quantile by (namespace, testnet, generation, job, shard) (0.5, sum without (proposer) (rate(shardnet_consensus_skips_total{id=""}[10m]) or (irate(shardnet_consensus_skips_total{id!=""}[10m]) and shardnet_consensus_skips_total{id!=""}))) / clamp_min(quantile by (namespace, testnet, generation, job, shard) (0.5, deriv(shardnet_consensus_view[10m])), 0.01), 1)
      - record: shard:shardnet_certificate_seconds:p50
        expr: histogram_quantile(0.5, sum by (namespace, testnet, generation, job, shard, certificate, le) (rate(shardnet_consensus_certificate_seconds_bucket[10m]))) >= 0 and on (namespace, testnet, generation, job, shard) shard:shardnet_height:max
      - record: shard:shardnet_certificate_seconds:p99
        expr: histogram_quantile(0.99, sum by (namespace, testnet, generation, job, shard, certificate, le) (rate(shardnet_consensus_certificate_seconds_bucket[10m]))) >= 0 and on (namespace, testnet, generation, job, shard) shard:shardnet_height:max
      - record: shard:shardnet_order_seconds:p50
        expr: histogram_quantile(0.5, sum by (namespace, testnet, generation, job, shard, le) (rate(shardnet_batches_order_seconds_bucket[10m]))) >= 0 and on (namespace, testnet, generation, job, shard) shard:shardnet_height:max
      - record: shard:shardnet_order_seconds:p99
        expr: histogram_quantile(0.99, sum by (namespace, testnet, generation, job, shard, le) (rate(shardnet_batches_order_seconds_bucket[10m]))) >= 0 and on (namespace, testnet, generation, job, shard) shard:shardnet_height:max
      - record: shard:shardnet_disagreement:bool
        expr: max by (namespace, testnet, generation, job, shard) (shardnet_ledger_compared_fingerprint and (shardnet_ledger_compared_height == on (namespace, testnet, generation, job, shard) group_left () (max by (namespace, testnet, generation, job, shard) (shardnet_ledger_compared_height) > 0))) != bool on (namespace, testnet, generation, job, shard) min by (namespace, testnet, generation, job, shard) (shardnet_ledger_compared_fingerprint and (shardnet_ledger_compared_height == on (namespace, testnet, generation, job, shard) group_left () (max by (namespace, testnet, generation, job, shard) (shardnet_ledger_compared_height) > 0)))
      - record: shard:shardnet_supply:amount
        expr: quantile by (namespace, testnet, generation, job, shard) (0.5, (shardnet_ledger_supply_amount > 0))
      - record: shard:shardnet_outbox_in_flight:max
        expr: max by (namespace, testnet, generation, job, shard) (shardnet_crossshard_outbox_in_flight)
      - record: shard:shardnet_outbox_lag:seconds
        expr: quantile by (namespace, testnet, generation, job, shard) (0.5, shardnet_crossshard_outbox_lag_seconds) or max by (namespace, testnet, generation, job, shard) (shardnet_crossshard_outbox_lag_heights) / on (namespace, testnet, generation, job, shard) clamp_min(shard:shardnet_height:rate, 0.2)
      - record: shard:shardnet_imported:rate
        expr: quantile by (namespace, testnet, generation, job, shard) (0.5, rate(shardnet_crossshard_imported_messages_total{id=""}[2m]) or (irate(shardnet_crossshard_imported_messages_total{id!=""}[2m]) and shardnet_crossshard_imported_messages_total{id!=""}))
      - record: shard:shardnet_sent_amount:max
        expr: max by (namespace, testnet, generation, job, shard) (shardnet_crossshard_sent_amount_total)
      - record: shard:shardnet_received_amount:max
        expr: max by (namespace, testnet, generation, job, shard) (shardnet_crossshard_received_amount_total)
      - record: shard:shardnet_decisions:rate
        expr: quantile by (namespace, testnet, generation, job, shard, decision) (0.5, rate(shardnet_ledger_decisions_total{id=""}[2m]) or (irate(shardnet_ledger_decisions_total{id!=""}[2m]) and shardnet_ledger_decisions_total{id!=""}))
      - record: shard:shardnet_committed:rate
        expr: sum by (namespace, testnet, generation, job, shard) (shard:shardnet_results:rate{result="OK"} or shard:shardnet_decisions:rate{decision="SETTLED"})
      - record: shard:shardnet_oldest_escrow_age:seconds
        expr: quantile by (namespace, testnet, generation, job, shard) (0.5, shardnet_ledger_oldest_escrow_age_seconds)
      - record: shard:shardnet_drain:round
        expr: floor(quantile by (namespace, testnet, generation, job, shard) (0.5, shardnet_drain_round))
      - record: shard:shardnet_drain:attempt
        expr: floor(quantile by (namespace, testnet, generation, job, shard) (0.5, shardnet_drain_attempt))
      - record: generation:shardnet_shards:count
        expr: generation:shardnet_shards:count > count by (namespace, testnet, generation, job) (shard:shardnet_validators:count) or count by (namespace, testnet, generation, job) (shard:shardnet_validators:count)
      - record: generation:shardnet_started:timestamp
        expr: min by (namespace, testnet, generation, job) (shardnet_process_start_time_seconds > 0 and on (namespace, testnet, generation, job) (count by (namespace, testnet, generation, job) (shard:shardnet_height:max > 0) == generation:shardnet_shards:count) or generation:shardnet_started:timestamp and generation:shardnet_shards:count)
      - record: generation:shardnet_current:bool
        expr: group by (namespace, testnet, generation, job) (topk by (namespace, testnet, job) (1, generation:shardnet_started:timestamp) or on (namespace, testnet, job) group by (namespace, testnet, generation, job) (shard:shardnet_desired_validators:max) or on (namespace, testnet, job) topk by (namespace, testnet, job) (1, max by (namespace, testnet, generation, job) (shard:shardnet_height:max) or 0 * generation:shardnet_shards:count)) or 0 * generation:shardnet_shards:count
      - record: generation:shardnet_standby:sum
        expr: sum by (namespace, testnet, generation, job) (shardnet_standby)
      - record: instance:shardnet_behind:seconds
        expr: clamp_min((shard:shardnet_height:max - max by (namespace, testnet, generation, job, shard) (idelta(shardnet_consensus_committed_height[2m]))) - on (namespace, testnet, generation, job, shard) group_right () shardnet_consensus_committed_height, 0) / on (namespace, testnet, generation, job, shard) group_left () clamp_min(shard:shardnet_height:rate, 0.2) unless on (namespace, testnet, generation, job, shard) min_over_time(shard:shardnet_height:max[2m]) == 0
      - record: instance:shardnet_clock_offset:seconds
        expr: shardnet_consensus_header_age_seconds - on (namespace, testnet, generation, job, shard) group_left () quantile by (namespace, testnet, generation, job, shard) (0.5, shardnet_consensus_header_age_seconds)
      - record: instance:shardnet_log_used:ratio
        expr: shardnet_log_used_bytes / shardnet_log_budget_bytes
      - record: instance:shardnet_cpu:rate
        expr: sum without (mode) (rate(shardnet_process_cpu_seconds_total{id=""}[2m]) or (irate(shardnet_process_cpu_seconds_total{id!=""}[2m]) and shardnet_process_cpu_seconds_total{id!=""}))
      - record: instance:shardnet_turned_away:rate
        expr: rate(shardnet_rpc_busy_transactions_total[2m])
      - record: instance:shardnet_held_back:rate
        expr: rate(shardnet_rpc_exhausted_grants_total[2m])
      - record: instance:shardnet_dropped_frames:rate
        expr: sum without (purpose, reason) (rate(shardnet_network_dropped_frames_total{reason="queueFull"}[2m]))
      - record: testnet:shardnet_committed:rate
        expr: sum by (namespace, testnet, job) (shard:shardnet_committed:rate) or (sum by (namespace, testnet, job) (rate(shardnet_load_committed_transactions_total[2m])) and group by (namespace, testnet, job) (shardnet_program_idle))
      - record: testnet:shardnet_shards:count
        expr: sum by (namespace, testnet, job) ((generation:shardnet_shards:count) and on (namespace, testnet, generation, job) generation:shardnet_current:bool == 1)
      - record: testnet:shardnet_validators:count
        expr: sum by (namespace, testnet, job) ((shard:shardnet_validators:count) and on (namespace, testnet, generation, job) generation:shardnet_current:bool == 1)
      - record: testnet:shardnet_shards_committing:count
        expr: sum by (namespace, testnet, job) ((shard:shardnet_committing:bool) and on (namespace, testnet, generation, job) generation:shardnet_current:bool == 1)
      - record: testnet:shardnet_reported_supply:amount
        expr: sum by (namespace, testnet, job) ((shard:shardnet_supply:amount) and on (namespace, testnet, generation, job) generation:shardnet_current:bool == 1) and count by (namespace, testnet, job) ((shard:shardnet_supply:amount) and on (namespace, testnet, generation, job) generation:shardnet_current:bool == 1) == testnet:shardnet_shards:count
      - record: testnet:shardnet_supply:amount
        expr: testnet:shardnet_reported_supply:amount or (last_over_time(testnet:shardnet_reported_supply:amount[10m]) and count by (namespace, testnet, job) (last_over_time(generation:shardnet_shards:count[10m])) > 1 and group by (namespace, testnet, job) (shard:shardnet_height:max))
      - record: testnet:shardnet_resharding:phase
        expr: 1 + max by (namespace, testnet, job) (((shard:shardnet_drain:round) and on (namespace, testnet, generation, job) generation:shardnet_current:bool == 1) == 4) or 1 + clamp_min(min by (namespace, testnet, job) ((shard:shardnet_drain:round) and on (namespace, testnet, generation, job) generation:shardnet_current:bool == 1), 1) and max by (namespace, testnet, job) ((shard:shardnet_drain:round) and on (namespace, testnet, generation, job) generation:shardnet_current:bool == 1) > 0 or group by (namespace, testnet, job) (generation:shardnet_standby:sum > 0 and generation:shardnet_current:bool == 0) or 0 * count by (namespace, testnet, job) (generation:shardnet_shards:count)
      - record: testnet:shardnet_cpu:rate
        expr: sum by (namespace, testnet, job) (instance:shardnet_cpu:rate)
      - record: testnet:shardnet_resident_bytes:sum
        expr: sum by (namespace, testnet, job) (shardnet_process_resident_bytes)
      - record: testnet:shardnet_log_used_bytes:sum
        expr: sum by (namespace, testnet, job) (shardnet_log_used_bytes)
      - record: testnet:shardnet_sent_bytes:rate
        expr: sum by (namespace, testnet, job) (rate(shardnet_network_sent_bytes_total[2m]))
      - record: testnet:shardnet_load_offered:rate
        expr: sum by (namespace, testnet, job) (rate(shardnet_load_scheduled_transactions_total[2m]))
      - record: testnet:shardnet_load_committed:rate
        expr: sum by (namespace, testnet, job) (rate(shardnet_load_committed_transactions_total[2m]))
      - record: testnet:shardnet_load_unsuccessful:rate
        expr: sum by (namespace, testnet, job) (rate(shardnet_load_unsuccessful_transactions_total[2m]))
