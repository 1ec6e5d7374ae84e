/// The interface between a node and its optional features.
///
/// A [io.millrace.server.feature.Feature] declares settings and internal topics, and creates a
/// [io.millrace.server.feature.FeatureInstance] for each broker. Each feature is one module, which
/// `builtin.Features` lists. No other package of a node may import that module.
@NullMarked
package io.millrace.server.feature;

import org.jspecify.annotations.NullMarked;
