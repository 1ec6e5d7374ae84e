/// `millrace quota`: how much clients may write, read, ask and change.
///
/// The words of a command become Kafka's entities and quotas in [QuotaWords], and those become such
/// words again in [QuotaText].
@NullMarked
package io.millrace.cli.quota;

import org.jspecify.annotations.NullMarked;
