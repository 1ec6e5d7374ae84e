package io.millrace.server.feature.sharing;

import io.millrace.server.feature.BrokerContext;
import io.millrace.server.feature.Feature;
import io.millrace.server.feature.FeatureInstance;

/// Share groups.
public final class SharingFeature implements Feature {
  @Override
  public FeatureInstance create(BrokerContext broker) {
    return new ShareAssembly(broker);
  }
}
