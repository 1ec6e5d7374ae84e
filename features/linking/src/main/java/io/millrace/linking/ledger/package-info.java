/// The durable history of each link, and the function that extends it. Nothing here does I/O.
///
/// The pure function `Transitions.decide` computes every entry.
///
/// `TransitionsTest` visits every state that four commands reach in two clusters, and three
/// commands in three, with any number of crashes, cuts and delayed notices. Its model has no lease;
/// simulated scenes cover that. `LedgerInvariants` runs in production, at each transition, change
/// of a topic's mode, and truncation.
@NullMarked
package io.millrace.linking.ledger;

import org.jspecify.annotations.NullMarked;
