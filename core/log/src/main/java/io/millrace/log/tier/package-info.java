/// What a log hands to tiered storage, and what it takes from there. [io.millrace.log.Tierable] is
/// the log's side of it.
@NullMarked
package io.millrace.log.tier;

import org.jspecify.annotations.NullMarked;
