/// The interface between a node and its optional features.
///
/// A [io.millrace.server.feature.Feature] declares settings and internal topics, and creates a
/// [io.millrace.server.feature.FeatureInstance] for each broker. A feature's logic lives in its own
/// module. A subpackage here connects it, and `builtin.Features` lists it. No other package of
/// `server` may import that module.
@NullMarked
package io.millrace.server.feature;

import org.jspecify.annotations.NullMarked;
