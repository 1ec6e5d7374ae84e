package io.millrace.coordination.group;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.BiPredicate;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;
import org.jspecify.annotations.Nullable;

/// Removes topics from the matches of a subscription's regular expression. Kafka's coordinator
/// calls its authorizer for that purpose only, and has no other extension point.
///
/// @param acls null if the cluster has no authorizer
/// @param excluded by client id, the topics that must be subscribed to by name
record PatternFilter(@Nullable Authorizer acls, BiPredicate<String, String> excluded)
    implements Authorizer {
  @Override
  public List<AuthorizationResult> authorize(
      AuthorizableRequestContext context, List<Action> actions) {
    List<AuthorizationResult> results =
        new ArrayList<>(
            acls == null
                ? Collections.nCopies(actions.size(), AuthorizationResult.ALLOWED)
                : acls.authorize(context, actions));
    for (int i = 0; i < actions.size(); i++) {
      if (excluded.test(context.clientId(), actions.get(i).resourcePattern().name())) {
        results.set(i, AuthorizationResult.DENIED);
      }
    }
    return results;
  }

  @Override
  public Map<Endpoint, CompletionStage<Void>> start(AuthorizerServerInfo server) {
    return Map.of();
  }

  @Override
  public List<CompletionStage<AclCreateResult>> createAcls(
      AuthorizableRequestContext context, List<AclBinding> bindings) {
    throw new UnsupportedOperationException();
  }

  @Override
  public List<CompletionStage<AclDeleteResult>> deleteAcls(
      AuthorizableRequestContext context, List<AclBindingFilter> filters) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Iterable<AclBinding> acls(AclBindingFilter filter) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void configure(Map<String, ?> settings) {}

  @Override
  public void close() {}
}
