package io.millrace.sharing.feature;

import io.millrace.spi.BrokerContext;
import io.millrace.spi.Feature;
import io.millrace.spi.FeatureInstance;

/// Share groups.
public final class SharingFeature implements Feature {
  @Override
  public FeatureInstance create(BrokerContext broker) {
    return new ShareAssembly(broker);
  }
}
