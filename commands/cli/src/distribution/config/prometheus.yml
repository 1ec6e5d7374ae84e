# Prometheus for Millrace, with the job names and labels that the usual boards filter by. docs/operate/monitoring.md
# says which board needs which job: keep those that you use, since each fetches and stores the metrics once more.
#
# Set metrics.listener=0.0.0.0:9404 on every node, or an address of your own, and list the nodes here.
# The alerts need one value of strimzi_io_cluster per cluster, the same in every job.

global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:

  # Strimzi's boards, and those of the Kafka exporter.
  - job_name: kafka
    static_configs:
      - targets: ['127.0.0.1:9404']
        labels:
          namespace: kafka
          strimzi_io_cluster: my-cluster
          strimzi_io_name: my-cluster-kafka
          container: kafka
    relabel_configs:
      - source_labels: [strimzi_io_cluster, __address__]
        separator: '-'
        target_label: kubernetes_pod_name

  # Confluent's boards, and Grafana's mixin for Kafka.
  - job_name: kafka-broker
    params:
      names: [confluent]
    static_configs:
      - targets: ['127.0.0.1:9404']
        labels:
          env: dev
          kafka_cluster: my-cluster
          strimzi_io_cluster: my-cluster

  # The same boards look for controllers under a job of their own. A node that is both is fetched twice, and
  # only the metrics that a dedicated controller also has are kept here.
  - job_name: kafka-controller
    params:
      names: [confluent]
    static_configs:
      - targets: ['127.0.0.1:9404']
        labels:
          env: dev
          strimzi_io_cluster: my-cluster
    metric_relabel_configs:
      - source_labels: [__name__]
        regex: 'kafka_controller_.+|kafka_server_raft_metrics_.+|millrace_log_directory_.+|process_.+|jvm_.+'
        action: keep

  # `millrace probe --listener :9405`, wherever your clients run. Until it first responds, it raises no alert.
  - job_name: millrace-probe
    static_configs:
      - targets: ['127.0.0.1:9405']
        labels:
          strimzi_io_cluster: my-cluster
