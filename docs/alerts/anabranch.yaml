# Alert rules for Prometheus, with native histograms switched on. Every alert has
# a runbook in docs/operate/runbooks.md. "page" is urgent, "ticket"
# can wait for working hours. Each cluster needs its own job label.
groups:
  - name: anabranch
    rules:
      - alert: AnabranchNotScraped
        expr: absent(anabranch_node_ready)
        for: 3m
        labels: {severity: page}
        annotations: {summary: "No node of any cluster is scraped"}
      - alert: AnabranchClusterDown
        # A cluster's targets may disappear with its nodes, so clusters are identified by the last week's metrics.
        expr: group by (job) (last_over_time(anabranch_node_ready[7d])) unless on (job) anabranch_node_ready
        for: 2m
        labels: {severity: page}
        annotations: {summary: "{{ $labels.job }}: no node of this cluster is scraped"}
      - alert: AnabranchNoLeader
        # Only a group's own nodes export its metrics, so the series disappear if all of those nodes are down.
        expr: |
          (sum by (job, group) (anabranch_group_leader)
            or sum by (job, group) (last_over_time(anabranch_group_leader[1h])) * 0 and on (job) anabranch_node_ready) == 0
        for: 1m
        labels: {severity: page}
        annotations: {summary: "{{ $labels.job }}: group {{ $labels.group }} has no leader and processes no events"}
      - alert: AnabranchGroupHalted
        expr: max by (job, group) (anabranch_group_halted) == 1
        labels: {severity: page}
        annotations: {summary: "{{ $labels.job }}: group {{ $labels.group }} is halted"}
      # Counters are compared node by node, so that moving a replica cannot hide an increase.
      - alert: AnabranchOversold
        expr: |
          sum by (job, group) (anabranch_outbox_outcomes_total{outcome="oversold"}
            - (anabranch_outbox_outcomes_total{outcome="oversold"} offset 15m
              or anabranch_outbox_outcomes_total{outcome="oversold"} * 0) > 0)
        labels: {severity: page}
        annotations: {summary: "{{ $labels.job }}: group {{ $labels.group }} has more units reserved than on hand"}
      - alert: AnabranchDeliveryStopped
        expr: |
          sum by (job, group) (anabranch_delivery_operations_total{outcome="permanent"}
            - (anabranch_delivery_operations_total{outcome="permanent"} offset 15m
              or anabranch_delivery_operations_total{outcome="permanent"} * 0) > 0)
        labels: {severity: page}
        annotations: {summary: "{{ $labels.job }}: group {{ $labels.group }} has stopped delivering to Kafka, and will not retry"}
      - alert: AnabranchCriticalAlarm
        expr: max by (job) (anabranch_node_alarms{level="critical"}) > 0
        for: 1m
        labels: {severity: page}
        annotations: {summary: "{{ $labels.job }}: a node has a critical alarm"}
      - alert: AnabranchDeliveryLate
        expr: min by (job, group) (anabranch_outbox_age_seconds) > 60
        for: 1m
        labels: {severity: page}
        annotations: {summary: "{{ $labels.job }}: decisions of group {{ $labels.group }} have been waiting for Kafka for {{ $value | humanizeDuration }}"}
      - alert: AnabranchInputsBehind
        expr: sum by (job, topic) (min_over_time(anabranch_source_lag_records[10m])) > 1000
        labels: {severity: page}
        annotations: {summary: "{{ $labels.job }}: {{ $value }} records of {{ $labels.topic }} have been waiting for ten minutes"}
      - alert: AnabranchNodeAway
        expr: max by (job) (anabranch_node_members) > max by (job) (anabranch_node_members_reached)
        for: 3m
        labels: {severity: page}
        annotations: {summary: "{{ $labels.job }}: a node is unreachable"}
      - alert: AnabranchNotHealed
        expr: max by (job) (anabranch_node_replicas_lost) > 0
        for: 30m
        labels: {severity: page}
        annotations: {summary: "{{ $labels.job }}: the replicas of a lost node have not been rebuilt"}
      - alert: AnabranchNodeNotReady
        expr: anabranch_node_ready == 0
        for: 10m
        labels: {severity: page}
        annotations: {summary: "{{ $labels.job }}: {{ $labels.instance }} has not been ready for ten minutes"}
      - alert: AnabranchReplicaDamaged
        expr: max by (job, instance, group) (anabranch_group_damaged) == 1
        for: 10m
        labels: {severity: page}
        annotations: {summary: "{{ $labels.job }}: {{ $labels.instance }} has a corrupt replica of group {{ $labels.group }} that has not been replaced"}
      - alert: AnabranchClockOff
        expr: abs(anabranch_node_clock_offset_seconds) > 0.5
        for: 1m
        labels: {severity: page}
        annotations: {summary: "{{ $labels.job }}: the clock of {{ $labels.instance }} is {{ $value }} s off"}
      - alert: AnabranchDiskFull
        expr: anabranch_node_warning{code="disk_full"} == 1
        for: 1m
        labels: {severity: page}
        annotations: {summary: "{{ $labels.job }}: the disk of {{ $labels.instance }} is full, so the node accepts no log entries"}
      - alert: AnabranchDiskFilling
        expr: anabranch_node_warning{code="disk_filling"} == 1
        for: 2m
        labels: {severity: page}
        annotations: {summary: "{{ $labels.job }}: the disk of {{ $labels.instance }} is filling up"}
      - alert: AnabranchOrdersFailing
        expr: max by (job) (anabranch_node_warning{code="orders_failing"}) == 1
        for: 2m
        labels: {severity: page}
        annotations: {summary: "{{ $labels.job }}: unusually many orders cannot be allocated"}
      - alert: AnabranchCertificateExpiring
        expr: anabranch_node_warning{code="certificate_expiring"} == 1
        for: 5m
        labels: {severity: ticket}
        annotations: {summary: "{{ $labels.job }}: a certificate of {{ $labels.instance }} expires soon, or has expired"}
      - alert: AnabranchReloadFailed
        expr: anabranch_node_warning{code="reload_failed"} == 1
        for: 5m
        labels: {severity: ticket}
        annotations: {summary: "{{ $labels.job }}: {{ $labels.instance }} rejected a changed file, and keeps its old tokens or certificates"}
      - alert: AnabranchMemoryAboveLimit
        expr: anabranch_node_warning{code="memory_above_limit"} == 1
        for: 5m
        labels: {severity: ticket}
        annotations: {summary: "{{ $labels.job }}: {{ $labels.instance }} may use more memory than its cgroup allows"}
      - alert: AnabranchReplicaReplaced
        expr: increase(anabranch_group_quarantines_total[1h]) > 0
        labels: {severity: ticket}
        annotations: {summary: "{{ $labels.job }}: {{ $labels.instance }} has quarantined a corrupt replica of group {{ $labels.group }}"}
      - alert: AnabranchLeadershipUnsteady
        expr: sum by (job, group) (increase(anabranch_group_elections_total[15m])) > 5
        labels: {severity: ticket}
        annotations: {summary: "{{ $labels.job }}: group {{ $labels.group }} has changed its leader {{ $value }} times in 15 minutes"}
      - alert: AnabranchFollowerBehind
        expr: max by (job, group, node) (min_over_time(anabranch_group_follower_lag_entries[10m])) > 10000
        labels: {severity: ticket}
        annotations: {summary: "{{ $labels.job }}: {{ $labels.node }} is {{ $value }} entries behind in group {{ $labels.group }}"}
      - alert: AnabranchDecisionsSlow
        expr: histogram_quantile(0.99, sum by (job, group) (rate(anabranch_group_decision_latency_seconds[5m]))) > 0.25
        for: 10m
        labels: {severity: ticket}
        annotations: {summary: "{{ $labels.job }}: p99 decision latency of group {{ $labels.group }} is {{ $value }} s"}
      - alert: AnabranchDiskSlow
        expr: histogram_quantile(0.99, sum by (job, instance) (rate(anabranch_log_fsync_seconds[5m]))) > 0.1
        for: 10m
        labels: {severity: ticket}
        annotations: {summary: "{{ $labels.job }}: p99 log sync time on {{ $labels.instance }} is {{ $value }} s"}
      - alert: AnabranchWritingBehind
        expr: min_over_time(anabranch_state_queue_bytes[10m]) > 24 * 1024 * 1024
        labels: {severity: ticket}
        annotations: {summary: "{{ $labels.job }}: {{ $labels.instance }} can't write its state as fast as it changes"}
      - alert: AnabranchShardFrozen
        expr: max by (job, group) (anabranch_core_shards_frozen) > 0
        for: 1m
        labels: {severity: page}
        annotations: {summary: "{{ $labels.job }}: a shard of group {{ $labels.group }} is stuck moving to another group"}
      # A rejected transfer of a service contact is routine, and should not be redriven.
      - alert: AnabranchDeadLetters
        expr: |
          sum by (job, group, code) (anabranch_core_dead_letters_total{code!="contact_not_transferred"}
            - (anabranch_core_dead_letters_total offset 15m
              or anabranch_core_dead_letters_total * 0) > 0)
        labels: {severity: ticket}
        annotations: {summary: "{{ $labels.job }}: new dead letters with code {{ $labels.code }}"}
      - alert: AnabranchRequestsFail
        expr: |
          sum by (job) (histogram_count(rate(anabranch_api_request_seconds{code=~"5.."}[5m])))
            / sum by (job) (histogram_count(rate(anabranch_api_request_seconds[5m]))) > 0.05
        for: 5m
        labels: {severity: ticket}
        annotations: {summary: "{{ $labels.job }}: {{ $value | humanizePercentage }} of requests fail"}
      - alert: AnabranchArchiveBehind
        expr: max by (job) (anabranch_archive_lag_seconds) > 60
        for: 1m
        labels: {severity: page}
        annotations: {summary: "{{ $labels.job }}: the archive is {{ $value | humanizeDuration }} behind"}
      - alert: AnabranchArchiveIncomplete
        expr: max by (job) (anabranch_node_warning{code="archive_incomplete"}) == 1 or sum by (job) (increase(anabranch_archive_gaps_total[1h])) > 0
        for: 15m
        labels: {severity: ticket}
        annotations: {summary: "{{ $labels.job }}: the archive has a gap, or no snapshot"}
      - alert: AnabranchArchiveFailing
        expr: max by (job, code) (anabranch_node_warning{code=~"archive_failing|archive_differs"}) == 1
        for: 10m
        labels: {severity: ticket}
        annotations: {summary: "{{ $labels.job }}: a node has the alarm {{ $labels.code }}"}
