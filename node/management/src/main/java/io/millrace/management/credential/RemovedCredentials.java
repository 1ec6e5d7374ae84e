package io.millrace.management.credential;

import io.millrace.metadata.image.ImageListener;
import io.millrace.security.Caller;
import java.net.InetAddress;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.loader.LoaderManifest;

/// Closes the connections of the SCRAM users and delegation tokens that leave the metadata, and
/// expires those users' tokens. It must follow the listener that removes the credentials, because
/// the clients reconnect at once.
///
/// Connections between brokers stay, so that a mistaken removal does not stop the replication.
/// [DisconnectHandler] closes them with consent.
public record RemovedCredentials(LocalCredentials local, DerivedTokens tokens)
    implements ImageListener {

  @Override
  public void onImage(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
    Set<String> users = new TreeSet<>();
    if (delta.scramDelta() != null) {
      delta.scramDelta().changes().values().forEach(changed -> users.addAll(changed.keySet()));
      users.removeIf(it -> !isRemoved(it, delta, image));
    }
    Set<String> names = new TreeSet<>(users);
    if (delta.delegationTokenDelta() != null) {
      delta.delegationTokenDelta().changes().keySet().stream()
          .filter(it -> isRemoved(it, delta, image))
          .forEach(names::add);
    }
    if (names.isEmpty()) {
      return;
    }
    local.path().disconnectExceptNodes(names, interBroker());
    // Each broker asks, so that the failure of one leaves no token.
    if (!users.isEmpty() && tokens.config().roles().broker()) {
      local
          .loop()
          .execute(() -> {
            var _ = tokens.expireUnconfirmed(thisNode(), users, image);
          });
    }
  }

  private static boolean isRemoved(String name, MetadataDelta delta, MetadataImage image) {
    return LocalCredentials.exists(delta.image(), name) && !LocalCredentials.exists(image, name);
  }

  private ListenerName interBroker() {
    return tokens.config().listeners().interBroker();
  }

  private Caller thisNode() {
    return new Caller(
            ApiKeys.EXPIRE_DELEGATION_TOKEN,
            KafkaPrincipal.ANONYMOUS,
            interBroker(),
            SecurityProtocol.PLAINTEXT,
            InetAddress.getLoopbackAddress(),
            null,
            ClientInformation.EMPTY)
        .node();
  }
}
