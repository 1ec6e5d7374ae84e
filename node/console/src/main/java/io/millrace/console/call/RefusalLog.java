package io.millrace.console.call;

import java.net.InetAddress;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/// Receives the HTTP calls that were refused for lack of authentication or authorization. Must not
/// block.
@FunctionalInterface
public interface RefusalLog {

  /// @param user null if the caller is not authenticated
  /// @param call a route such as `messages/export`, `plan/KIND` or `do/KIND`, or a management path
  /// @param denial null if the reason is not a missing ACL
  void refused(
      @Nullable KafkaPrincipal user,
      InetAddress address,
      String call,
      CallTrace.@Nullable Denial denial,
      String why);
}
