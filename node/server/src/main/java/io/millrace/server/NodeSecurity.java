package io.millrace.server;

import io.millrace.metadata.QuorumNode;
import io.millrace.metadata.image.ImageListener;
import io.millrace.runtime.EventLoop;
import io.millrace.server.certificate.CertificateWatch;
import io.millrace.server.certificate.NodeRevocations;
import io.millrace.server.certificate.PeerTrial;
import io.millrace.spi.MetadataRows;
import java.util.function.Supplier;
import org.apache.kafka.image.MetadataImage;

/// Connects the security of a node's listeners to the cluster's users, revocations and
/// certificates.
final class NodeSecurity {

  private final NodeFoundation node;
  private final NodeRevocations revocations;
  private final ListenerSecurity listeners;

  NodeSecurity(NodeFoundation node) {
    this.node = node;
    revocations = new NodeRevocations(node.world(), node.config(), node.path());
    listeners = new ListenerSecurity(node.config(), revocations, revocations::ofClients);
  }

  ListenerSecurity listeners() {
    return listeners;
  }

  NodeRevocations revocations() {
    return revocations;
  }

  /// On a node with TLS, also starts to follow revocations and renewed certificates.
  CertificateWatch watchCertificates(
      String hostName, QuorumNode quorum, Supplier<MetadataImage> image) {
    var watch =
        new CertificateWatch(
            listeners.checks(hostName, revocations.crl(), revocations::copied),
            node.path(),
            node.world().clock());
    if (listeners.hasTls()) {
      EventLoop dutyLoop = node.dutyLoop();
      revocations.open(
          new MetadataRows(quorum.controllerChannel(), dutyLoop), listeners.listeners());
      var trial = new PeerTrial(node.world(), node.config(), image, dutyLoop);
      new CertificateRenewal(node.world(), node.configs(), listeners, revocations, watch, trial)
          .begin(dutyLoop);
    }
    return watch;
  }

  /// Follows the users and delegation tokens in the metadata.
  ImageListener userFollower(QuorumNode quorum) {
    return listeners.userFollower(
        node.config().roles().controller() ? quorum.controllerHost().delegationTokens() : null,
        node.onFault());
  }
}
