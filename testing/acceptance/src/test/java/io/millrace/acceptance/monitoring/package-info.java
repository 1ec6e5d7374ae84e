/// Monitoring: a real Prometheus scrapes three nodes under load with the configuration that the
/// distribution has, and the queries of the usual boards get data.
@NullMarked
package io.millrace.acceptance.monitoring;

import org.jspecify.annotations.NullMarked;
