/// The interface between a node and its optional features.
///
/// A [io.millrace.spi.Feature] declares settings and internal topics, and creates a
/// [io.millrace.spi.FeatureInstance] for each broker. Each feature is one module, which
/// `builtin.Features` lists. No other package of a node may import that module.
///
/// The list of features, `Features.ALL`, is static, because the order must be deterministic and a
/// service lookup would open every jar at startup. The interface is in `spi`, because features need
/// the broker's partitions, which `network` cannot see. The exporters use real threads and sockets,
/// so the process passes their instance to `Node.start` instead.
@NullMarked
package io.millrace.spi;

import org.jspecify.annotations.NullMarked;
