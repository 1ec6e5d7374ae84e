/// Configuration: Kafka's `server.properties` in typed form, and the settings in the cluster's
/// metadata that change it while the node runs.
///
/// Names, types, defaults and validators are Kafka's own definitions; what this package adds is
/// their meaning here: which keys are honoured, which mean nothing and are named in a warning, and
/// which stop the start, since ignoring them would weaken security, durability or access to data.
///
/// Two layers. [io.millrace.config.NodeConfig] is what the node starts with and never changes.
/// [io.millrace.config.EffectiveConfig] is that plus the cluster-wide and per-broker settings of
/// one metadata image; immutable, published whole by [io.millrace.config.ConfigView].
@NullMarked
package io.millrace.config;

import org.jspecify.annotations.NullMarked;
