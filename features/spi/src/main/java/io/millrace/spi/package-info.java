/// The interface between a node and its optional features.
///
/// A [io.millrace.spi.Feature] declares settings and internal topics, and creates a
/// [io.millrace.spi.FeatureInstance] for each broker. Each feature is one module, which
/// `builtin.Features` lists. No other package of a node may import that module.
@NullMarked
package io.millrace.spi;

import org.jspecify.annotations.NullMarked;
