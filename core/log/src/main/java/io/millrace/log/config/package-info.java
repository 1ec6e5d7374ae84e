/// A topic's settings as its logs read them: `retention.ms`, `segment.bytes`, `cleanup.policy` and
/// the like.
@NullMarked
package io.millrace.log.config;

import org.jspecify.annotations.NullMarked;
