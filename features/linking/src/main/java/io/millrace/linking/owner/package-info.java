/// Records whether a group belongs to a link or to this cluster's clients.
///
/// ## Fencing clients
///
/// Three mechanisms keep a batch from before a switch from committing after it:
///
/// | where | mechanism |
/// |---|---|
/// | the cluster that gives up the topics | It refuses transactional records and offsets, and aborts the transactions that already have some (`ClientFence`). |
/// | the cluster that takes the topics | A commit replaces a copied offset only if its consumer has started from that offset (`CopiedOffsetFilter`). |
/// | a former primary or a region of a mesh that takes the topics | It first removes the members of each copied group that still subscribes to them. |
///
/// No field of a commit shows when its batch was read. Its leader epoch is that of the last record,
/// which is also old in a backlog, and a producer keeps its epoch while its consumer holds a batch.
/// So a coordinator accepts a member's commit only once the group has fetched the copy.
@NullMarked
package io.millrace.linking.owner;

import org.jspecify.annotations.NullMarked;
