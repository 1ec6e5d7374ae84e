/// Monitoring with real tools: the queries of the usual dashboards get data from Prometheus, the
/// shipped alerts follow their faults, and the JMX exporter finds the MBeans of Kafka.
@NullMarked
package io.millrace.acceptance.monitoring;

import org.jspecify.annotations.NullMarked;
