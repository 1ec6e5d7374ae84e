package io.millrace.server.api.controller;

import io.millrace.security.Authorization;
import io.millrace.security.Caller;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.AuthorizerNotReadyException;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Authorizes Raft requests, and logs once for each principal why its node cannot join.
/// Thread-safe.
final class QuorumAuthorization {

  private static final Logger LOG = LoggerFactory.getLogger(QuorumAuthorization.class);
  private static final int MAX_LOGGED_PRINCIPALS = 100;

  private final Authorization authorization;
  private final Set<String> logged = ConcurrentHashMap.newKeySet();

  QuorumAuthorization(Authorization authorization) {
    this.authorization = authorization;
  }

  void require(Caller caller, AclOperation operation) {
    try {
      authorization.requireOnCluster(caller, operation);
    } catch (AuthorizerNotReadyException e) {
      // A broker's fetch can wait for the ACLs. An election cannot.
      if (caller.api() == ApiKeys.VOTE) {
        warn(
            caller, "ACLs and allow.everyone.if.no.acl.found apply only after a quorum has formed");
      }
      throw e;
    } catch (ClusterAuthorizationException e) {
      if (operation == AclOperation.CLUSTER_ACTION) {
        warn(caller, "it lacks CLUSTER_ACTION on the cluster");
      }
      throw e;
    }
  }

  private void warn(Caller caller, String reason) {
    if (logged.size() < MAX_LOGGED_PRINCIPALS && logged.add(caller.principal().toString())) {
      LOG.warn(
          "Rejecting quorum requests from {} at {}: {}. If this is a node of the cluster, add {} to super.users on all nodes.",
          caller.principal(),
          caller.address().getHostAddress(),
          reason,
          caller.principal());
    }
  }
}
