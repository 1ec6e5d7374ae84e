package io.millrace.peer;

import io.millrace.runtime.Entropy;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// What this node signs in to other nodes with. Its `toString` is for logs, and holds no secret.
/// Any thread.
public interface PeerCredentials {

  String mechanism();

  /// What to say to the node on `host`, one time.
  SaslTokens tokens(Entropy entropy, String host);

  /// Where tokens are made that may wait for another server. Null where a connection's loop can.
  default @Nullable Executor tokenMaker() {
    return null;
  }
}
