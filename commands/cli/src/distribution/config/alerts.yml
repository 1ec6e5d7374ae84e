# Alerts for any selection of the jobs in prometheus.yml. docs/operate/monitoring.md says what to do.
#
# The label strimzi_io_cluster identifies a cluster. Several jobs may scrape one node, so each rule first reduces
# their series to one.

groups:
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

      # A group that has read everything keeps a lag of 1 if it commits the offset of a transaction's marker.
      - alert: KafkaGroupStandsStill
        expr: >
          sum by (strimzi_io_cluster, consumergroup, topic) (max by (strimzi_io_cluster, consumergroup, topic, partition) (
            kafka_consumergroup_lag > 1 and kafka_consumer_lag_millis > 60000 and delta(kafka_consumergroup_current_offset[5m]) == 0))
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'Group {{ $labels.consumergroup }} has not moved on in a partition of {{ $labels.topic }} for 15 minutes.'

      - alert: KafkaGroupFallsBehind
        expr: >
          max by (strimzi_io_cluster, consumergroup, topic) (
            kafka_consumer_lag_millis > 600000 and kafka_consumergroup_lag > 1 and kafka_consumergroup_current_offset)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'Group {{ $labels.consumergroup }} is {{ $value | humanize }} ms behind in {{ $labels.topic }}.'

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

      - alert: KafkaNodeBusy
        expr: >
          min by (strimzi_io_cluster, instance) (kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent
            or kafka_server_kafkarequesthandlerpool_requesthandleravgidlepercent_oneminuterate) < 0.2
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'The threads of {{ $labels.instance }} that serve clients are idle for {{ $value | humanizePercentage }} only.'
