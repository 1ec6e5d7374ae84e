# Alerts for any selection of the jobs in prometheus.yml. docs/operate/monitoring.md says what to do.
#
# The label strimzi_io_cluster identifies a cluster. Several jobs may scrape one node, so each rule first reduces
# their series to one.

groups:
  - name: millrace-service
    rules:

      # The two targets. All rules below, and grafana/service.json, read them from here.
      - record: millrace:target
        labels: {slo: availability}
        expr: vector(0.9999)
      - record: millrace:target
        labels: {slo: latency, le: '0.01'} # seconds: 0.001, 0.002, 0.005, 0.01, ... 0.5, 1.0
        expr: vector(0.99)

      - record: millrace:slow_records_total
        expr: >
          millrace_probe_latency_seconds_count
            - ignoring (le) (millrace_probe_latency_seconds_bucket and on (le) millrace:target)

      # The failures per second that a target allows. With the current rate of checks, a probe that is younger than a
      # window does not inflate that window's burn rate.
      - record: millrace:budget_per_second
        labels: {slo: availability}
        expr: >
          sum by (strimzi_io_cluster, instance) (irate(millrace_probe_checks_total[5m]))
            * (1 - scalar(millrace:target{slo="availability"}))
      - record: millrace:budget_per_second
        labels: {slo: latency}
        expr: >
          sum by (strimzi_io_cluster, instance) (irate(millrace_probe_checks_total{operation="consume"}[5m]))
            * (1 - scalar(millrace:target{slo="latency"}))

      # 1 uses up the error budget exactly.
      - record: millrace:burn_rate
        labels: {slo: availability, window: 5m}
        expr: >
          sum by (strimzi_io_cluster, instance) (rate(millrace_probe_failures_total[5m]))
            / ignoring (slo) millrace:budget_per_second{slo="availability"}
      - record: millrace:burn_rate
        labels: {slo: latency, window: 5m}
        expr: >
          sum by (strimzi_io_cluster, instance) (rate(millrace:slow_records_total[5m]))
            / ignoring (slo) millrace:budget_per_second{slo="latency"}
      - record: millrace:burn_rate
        labels: {slo: availability, window: 30m}
        expr: >
          sum by (strimzi_io_cluster, instance) (rate(millrace_probe_failures_total[30m]))
            / ignoring (slo) millrace:budget_per_second{slo="availability"}
      - record: millrace:burn_rate
        labels: {slo: latency, window: 30m}
        expr: >
          sum by (strimzi_io_cluster, instance) (rate(millrace:slow_records_total[30m]))
            / ignoring (slo) millrace:budget_per_second{slo="latency"}
      - record: millrace:burn_rate
        labels: {slo: availability, window: 1h}
        expr: >
          sum by (strimzi_io_cluster, instance) (rate(millrace_probe_failures_total[1h]))
            / ignoring (slo) millrace:budget_per_second{slo="availability"}
      - record: millrace:burn_rate
        labels: {slo: latency, window: 1h}
        expr: >
          sum by (strimzi_io_cluster, instance) (rate(millrace:slow_records_total[1h]))
            / ignoring (slo) millrace:budget_per_second{slo="latency"}
      - record: millrace:burn_rate
        labels: {slo: availability, window: 6h}
        expr: >
          sum by (strimzi_io_cluster, instance) (rate(millrace_probe_failures_total[6h]))
            / ignoring (slo) millrace:budget_per_second{slo="availability"}
      - record: millrace:burn_rate
        labels: {slo: latency, window: 6h}
        expr: >
          sum by (strimzi_io_cluster, instance) (rate(millrace:slow_records_total[6h]))
            / ignoring (slo) millrace:budget_per_second{slo="latency"}

      - alert: KafkaErrorBudgetBurnsFast
        expr: millrace:burn_rate{window="1h"} > 14.4 and ignoring (window) millrace:burn_rate{window="5m"} > 14.4
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'Seen from {{ $labels.instance }}, the {{ $labels.slo }} budget of 30 days lasts less than 2.1 days.'

      - alert: KafkaErrorBudgetBurns
        expr: millrace:burn_rate{window="6h"} > 6 and ignoring (window) millrace:burn_rate{window="30m"} > 6
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'Seen from {{ $labels.instance }}, the {{ $labels.slo }} budget of 30 days lasts less than 5 days.'

      - alert: KafkaProbeRecordsMissing
        expr: increase(millrace_probe_missing_records_total[30m]) > 0
        labels: {severity: critical}
        annotations:
          summary: 'The probe {{ $labels.instance }} did not receive records that the cluster had acknowledged.'

      # Also a probe that checks nothing, a latency target that is no bucket, and a cluster whose probes have all
      # left service discovery. A target that has never responded is ignored, because the probe is optional.
      - alert: KafkaProbeDown
        expr: >
          up{job="millrace-probe"} and max_over_time(up{job="millrace-probe"}[15d]) == 1
            unless on (strimzi_io_cluster, instance) (millrace:slow_records_total
              and on (strimzi_io_cluster, instance) millrace:budget_per_second > 0)
          or on (strimzi_io_cluster) max by (strimzi_io_cluster) (max_over_time(up{job="millrace-probe"}[1d])) == 1
            unless on (strimzi_io_cluster) up{job="millrace-probe"}
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: 'The probe {{ $labels.instance }} reports nothing, so availability and latency are unknown.'

  - name: millrace
    rules:

      - alert: KafkaNodeDown
        expr: max by (strimzi_io_cluster, instance) (up{job=~"kafka|kafka-broker|kafka-controller"}) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'Node {{ $labels.instance }} does not answer.'

      # The second part covers dedicated controllers that are all down, while brokers still report.
      - alert: KafkaNoController
        expr: >
          sum by (strimzi_io_cluster) (max by (strimzi_io_cluster, instance) (kafka_controller_kafkacontroller_activecontrollercount)) != 1
          or 0 * count by (strimzi_io_cluster) (millrace_quorum_leader)
            and on (strimzi_io_cluster) last_over_time(kafka_controller_kafkacontroller_activecontrollercount[1d])
            unless on (strimzi_io_cluster) kafka_controller_kafkacontroller_activecontrollercount
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'The cluster has {{ $value }} active controllers.'

      - alert: KafkaPartitionsOffline
        expr: max by (strimzi_io_cluster) (kafka_controller_kafkacontroller_offlinepartitionscount) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $value }} partitions have no leader: nobody reads or writes them.'

      - alert: KafkaWritesRefused
        expr: sum by (strimzi_io_cluster) (max by (strimzi_io_cluster, instance) (kafka_server_replicamanager_underminisrpartitioncount)) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $value }} partitions have too few replicas in sync, and refuse acks=all.'

      - alert: KafkaReplicasMissing
        expr: sum by (strimzi_io_cluster) (max by (strimzi_io_cluster, instance) (kafka_server_replicamanager_underreplicatedpartitions)) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} partitions have replicas that are not in sync.'

      - alert: KafkaUncleanElection
        expr: >
          max by (strimzi_io_cluster) (increase(kafka_controller_controllerstats_uncleanleaderelections_total[10m])
            or increase(kafka_controller_controllerstats_uncleanleaderelectionspersec[10m])) > 0
        labels: {severity: critical}
        annotations:
          summary: 'A leader was elected that may lack acknowledged records.'

      - alert: KafkaLogDirectoryLost
        expr: min by (strimzi_io_cluster, instance, directory) (millrace_log_directory_online) == 0
        labels: {severity: critical}
        annotations:
          summary: 'Node {{ $labels.instance }} has lost {{ $labels.directory }}.'

      - alert: KafkaDiskFull
        expr: max by (strimzi_io_cluster, instance, directory) (millrace_log_directory_full) == 1
        labels: {severity: critical}
        annotations:
          summary: 'The disk of {{ $labels.directory }} on {{ $labels.instance }} is full: writers are refused.'

      - alert: KafkaDiskFullSoon
        expr: >
          min by (strimzi_io_cluster, instance, directory) (
            millrace_log_directory_free_bytes < 0.25 * millrace_log_directory_total_bytes
            and predict_linear(millrace_log_directory_free_bytes[6h], 24 * 3600) < 0)
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: 'The disk of {{ $labels.directory }} on {{ $labels.instance }} is full within a day.'

      # Groups with members, and consumers that assign their own partitions and have committed in the last hour.
      # A job between its runs and an abandoned group are neither.
      - record: millrace:running_groups
        expr: >
          max by (strimzi_io_cluster, consumergroup) (kafka_consumergroup_members) > 0
          or count by (strimzi_io_cluster, consumergroup) (
            max by (strimzi_io_cluster, consumergroup, topic, partition) (kafka_consumergroup_current_offset)
            unless max by (strimzi_io_cluster, consumergroup, topic, partition) (kafka_consumergroup_current_offset)
              == max by (strimzi_io_cluster, consumergroup, topic, partition) (kafka_consumergroup_current_offset offset 1h))
          unless max by (strimzi_io_cluster, consumergroup) (millrace_consumergroup_stopped) == 1

      # The second part covers consumers that assign their own partitions, and brokers of release 0.6.
      - alert: KafkaGroupStandsStill
        expr: >
          count by (strimzi_io_cluster, consumergroup, topic) (
            millrace_consumergroup_warning{kind="group_stuck"}
            or kafka_consumergroup_lag{topic!="__millrace_probe"} > 1 and kafka_consumer_lag_millis > 60000
              and delta(kafka_consumergroup_current_offset[5m]) == 0
              and on (strimzi_io_cluster, consumergroup) millrace:running_groups
              unless millrace_consumergroup_blocking_producer)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'Group {{ $labels.consumergroup }} has not moved on in a partition of {{ $labels.topic }} for 15 minutes.'

      - alert: KafkaGroupFallsBehind
        expr: >
          max by (strimzi_io_cluster, consumergroup, topic) (
            kafka_consumer_lag_millis{topic!="__millrace_probe"} > 600000 and kafka_consumergroup_lag > 1 and kafka_consumergroup_current_offset
            and on (strimzi_io_cluster, consumergroup) millrace:running_groups
            unless millrace_consumergroup_blocking_producer)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'Group {{ $labels.consumergroup }} is {{ $value | humanize }} ms behind in {{ $labels.topic }}.'

      - alert: KafkaGroupBlocked
        expr: >
          max by (strimzi_io_cluster, consumergroup, topic) (
            millrace_consumergroup_blocking_producer and kafka_consumer_lag_millis > 120000
            and on (strimzi_io_cluster, consumergroup) millrace:running_groups)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'Group {{ $labels.consumergroup }} waits for an open transaction of producer {{ $value | printf "%.0f" }} in {{ $labels.topic }}.'

      - alert: KafkaGroupLosesRecords
        expr: max by (strimzi_io_cluster, consumergroup, topic) (millrace_consumergroup_warning{kind="group_records_expiring"})
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'Records of {{ $labels.topic }} are deleted, or soon will be, before group {{ $labels.consumergroup }} has read them.'

      - alert: KafkaQueueStalled
        expr: >
          sum by (strimzi_io_cluster, group, topic) (max by (strimzi_io_cluster, group, topic, partition) (millrace_share_lag)) > 0
          and on (strimzi_io_cluster, group, topic) millrace_share_lag offset 30s > 0
          unless on (strimzi_io_cluster, group, topic) increase(millrace_share_delivered_total[5m]) > 0
          unless sum by (strimzi_io_cluster, group, topic) (max by (strimzi_io_cluster, group, topic, partition) (millrace_share_backoff_records))
            >= sum by (strimzi_io_cluster, group, topic) (max by (strimzi_io_cluster, group, topic, partition) (millrace_share_lag))
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'Share group {{ $labels.group }} has {{ $value }} unfinished records in {{ $labels.topic }}, and no deliveries.'

      - alert: KafkaQueueWindowFull
        expr: >
          max by (strimzi_io_cluster, group, topic, partition) (
            millrace_share_window_full == 1 and millrace_share_start_age_seconds > 300)
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'One record blocks share group {{ $labels.group }} in {{ $labels.topic }}-{{ $labels.partition }}.'

      - alert: KafkaQueueDeadLettersFailing
        expr: >
          max by (strimzi_io_cluster, group, topic, partition) (
            millrace_share_pending_dead_letters > 0 and millrace_share_pending_dead_letters offset 30s > 0
            unless increase(millrace_share_dead_letters_total[5m]) > 0)
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: 'Share group {{ $labels.group }} cannot store dead letters for {{ $labels.topic }}-{{ $labels.partition }}.'

      # increase() would miss a counter whose first sample is above 0.
      - alert: KafkaQueueRecordsLost
        expr: >
          max by (strimzi_io_cluster, group, topic, partition) (
            millrace_share_removed_total > 0 unless millrace_share_removed_total == millrace_share_removed_total offset 15m)
        labels: {severity: critical}
        annotations:
          summary: 'Records of {{ $labels.topic }}-{{ $labels.partition }} were deleted before share group {{ $labels.group }} finished them.'

      - alert: KafkaQueueLimitReached
        expr: max by (strimzi_io_cluster, instance, limit) (millrace_share_limit_reached) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'Node {{ $labels.instance }} has reached its limit of {{ $labels.limit }} for share groups.'

      - alert: KafkaRecordsRotten
        expr: max by (strimzi_io_cluster, instance) (millrace_scrub_unrepaired_ranges) > 0
        labels: {severity: warning}
        annotations:
          summary: 'Node {{ $labels.instance }} found stored records that are corrupt, and not repaired yet.'

      - alert: KafkaLinkLagging
        expr: max by (strimzi_io_cluster, link) (millrace_link_rpo_ms) > 60000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'A failover of link {{ $labels.link }} would lose up to {{ $value | humanize }} ms of records.'

      - alert: KafkaLinkFailing
        expr: max by (strimzi_io_cluster, link) (millrace_link_problems) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: 'Link {{ $labels.link }} reports errors.'

      - alert: KafkaLinkSwitchIncomplete
        expr: max by (strimzi_io_cluster, link, state) (millrace_link_state{state!~"MIRRORING|PAUSED|PRIMARY|STOPPED"}) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'Link {{ $labels.link }} has been {{ $labels.state }} for 10 minutes.'

      - alert: KafkaRemoteStorageFails
        expr: max by (strimzi_io_cluster, instance) (millrace_tier_failing_partitions) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'Node {{ $labels.instance }} cannot copy or delete remote segments of {{ $value }} partitions.'

      - alert: KafkaCertificateExpiresSoon
        expr: min by (strimzi_io_cluster, subject, serial) (millrace_certificate_expiry_timestamp_seconds) - time() < 30 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'The certificate of {{ $labels.subject }} (serial {{ $labels.serial }}) expires in {{ $value | humanizeDuration }}.'

      - alert: KafkaNodeBusy
        expr: >
          min by (strimzi_io_cluster, instance) (kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent
            or kafka_server_kafkarequesthandlerpool_requesthandleravgidlepercent_oneminuterate) < 0.2
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'The threads of {{ $labels.instance }} that serve clients are idle for {{ $value | humanizePercentage }} only.'
