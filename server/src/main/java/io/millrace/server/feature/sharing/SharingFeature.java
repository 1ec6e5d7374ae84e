package io.millrace.server.feature.sharing;

import io.millrace.admin.change.Change;
import io.millrace.admin.change.Facts;
import io.millrace.admin.change.QueueRules;
import io.millrace.admin.change.Usage;
import io.millrace.admin.plan.Review;
import io.millrace.server.feature.BrokerContext;
import io.millrace.server.feature.Feature;
import io.millrace.server.feature.FeatureInstance;

/// Share groups.
public final class SharingFeature implements Feature {
  @Override
  public Review review(Change change, Facts facts, Usage usage) {
    return new QueueRules().review(change, facts, usage);
  }

  @Override
  public FeatureInstance create(BrokerContext broker) {
    return new ShareAssembly(broker);
  }
}
