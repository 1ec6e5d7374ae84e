package io.millrace.server;

import io.millrace.metadata.image.ImageListener;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCache;
import org.apache.kafka.image.DelegationTokenDelta;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.loader.LoaderManifest;
import org.apache.kafka.metadata.DelegationTokenData;
import org.apache.kafka.security.DelegationTokenManager;

/// Tells those who ask for delegation tokens which ones the cluster's metadata has: listeners at
/// which they sign in, and the controller, which renews them and removes them when they expire.
/// Kafka's own follower computes a SCRAM credential for each token, which would hold up the
/// metadata for seconds where there are thousands.
record TokenFollower(DelegationTokenManager secrets, List<DelegationTokenCache> told)
    implements ImageListener {

  @Override
  public void onImage(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
    DelegationTokenDelta changed = delta.delegationTokenDelta();
    if (changed != null && secrets.isEnabled()) {
      changed.changes().forEach(this::follow);
    }
  }

  private void follow(String id, Optional<DelegationTokenData> token) {
    for (DelegationTokenCache cache : told) {
      if (token.isPresent()) {
        cache.updateCache(secrets.getDelegationToken(token.get().tokenInformation()), Map.of());
      } else {
        cache.removeCache(id);
      }
    }
  }
}
