/// Elasticsearch and OpenSearch: which documents a node writes there, and the bulk API that takes
/// them.
///
/// | documents | for | written by |
/// |---|---|---|
/// | `logs-millrace-default` | log lines | [io.millrace.export.event.EcsForm] |
/// | `metrics-millrace-default` | our dashboard | [io.millrace.export.elastic.NodeDocuments] |
/// | `metricbeat-millrace` | the dashboard of Metricbeat's Kafka module | [io.millrace.export.elastic.MetricbeatDocuments] |
///
/// Their templates and dashboards are in the distribution under `config/elastic`.
@NullMarked
package io.millrace.export.elastic;

import org.jspecify.annotations.NullMarked;
