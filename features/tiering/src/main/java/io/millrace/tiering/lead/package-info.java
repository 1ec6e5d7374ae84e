/// What the leader of a tiered partition does. [io.millrace.tiering.lead.Leadership] runs its
/// duties in rounds, one at a time. Each duty decides anew from the log and the catalog, so the
/// next leader goes on wherever this one ends.
@NullMarked
package io.millrace.tiering.lead;

import org.jspecify.annotations.NullMarked;
