/// `millrace demo`: orders flow through a local cluster of three real processes while its nodes are
/// killed, frozen and restarted, and at the end every acknowledged order is accounted for.
///
/// The pieces are small on purpose, so that the story can be read as an example of clients that
/// survive a failover: [io.millrace.demo.failover.Shop] produces,
/// [io.millrace.demo.failover.Fulfilment] consumes, [io.millrace.demo.failover.OrderLedger] judges.
@NullMarked
package io.millrace.demo.failover;

import org.jspecify.annotations.NullMarked;
