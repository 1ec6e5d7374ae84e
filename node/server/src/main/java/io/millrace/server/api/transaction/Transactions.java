package io.millrace.server.api.transaction;

import io.millrace.coordination.transaction.MarkerWriter;
import io.millrace.coordination.transaction.TransactionCoordinator;
import io.millrace.metadata.broker.ProducerIds;
import io.millrace.network.request.Request;
import io.millrace.security.Authorization;
import io.millrace.server.api.ClusterView;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.coordinator.group.GroupCoordinator;

/// What the handlers of this package work with. Any thread.
///
/// @param markers writes the ends of transactions to partitions of this broker
/// @param groups have offsets that are committed in transactions
/// @param producerIds for producers without a transactional id
public record Transactions(
    TransactionCoordinator coordinator,
    MarkerWriter markers,
    GroupCoordinator groups,
    ProducerIds producerIds,
    ClusterView cluster,
    Authorization authorization) {

  boolean allows(Request request, AclOperation operation, String transactionalId) {
    return authorization.allows(
        request.caller(), operation, ResourceType.TRANSACTIONAL_ID, transactionalId);
  }

  /// Clients before KIP-588 know a fenced producer by another name.
  ///
  /// @param firstThatKnows the version from which on they know PRODUCER_FENCED
  static short code(Errors error, Request request, int firstThatKnows) {
    return error == Errors.PRODUCER_FENCED && request.version() < firstThatKnows
        ? Errors.INVALID_PRODUCER_EPOCH.code()
        : error.code();
  }
}
