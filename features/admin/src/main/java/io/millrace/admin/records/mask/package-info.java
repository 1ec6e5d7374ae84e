/// Rules of the configuration for what browsers do not see of records.
///
/// A rule is `TOPIC:WHERE=KIND`: `payments*:value.card.number=last4`. Masking happens on the node
/// and before the search, since a search for a hidden value would find out what it is. Whoever may
/// read a topic with a Kafka client reads all of it there.
@NullMarked
package io.millrace.admin.records.mask;

import org.jspecify.annotations.NullMarked;
