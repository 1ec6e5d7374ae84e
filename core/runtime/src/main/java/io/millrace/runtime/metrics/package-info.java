/// Metrics as data. A [io.millrace.runtime.metrics.MetricSource] writes families of samples to a
/// [io.millrace.runtime.metrics.MetricSink], which formats or selects them.
///
/// There is no registry: the request path increments plain fields, and sources read them on demand.
@NullMarked
package io.millrace.runtime.metrics;

import org.jspecify.annotations.NullMarked;
