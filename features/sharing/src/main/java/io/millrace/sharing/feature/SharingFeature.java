package io.millrace.sharing.feature;

import io.millrace.admin.change.QueueRules;
import io.millrace.admin.change.Rules;
import io.millrace.admin.health.FeatureCheck;
import io.millrace.admin.health.QueueHealth;
import io.millrace.admin.report.ShareLimitUsage;
import io.millrace.admin.report.SharePartitionStatus;
import io.millrace.admin.report.ShareRetention;
import io.millrace.spi.BrokerContext;
import io.millrace.spi.Feature;
import io.millrace.spi.FeatureInstance;
import io.millrace.spi.management.OperationRegistry;
import java.util.List;

/// Share groups.
public final class SharingFeature implements Feature {

  @Override
  public List<Rules> reviewRules() {
    return List.of(new QueueRules());
  }

  @Override
  public List<FeatureCheck<?, ?>> healthChecks() {
    return QueueHealth.checks();
  }

  @Override
  public void registerRemoteOperations(OperationRegistry registry) {
    registry.remote(SharePartitionStatus.OPERATION);
    registry.remote(ShareLimitUsage.OPERATION);
    registry.forwarded(ShareRetention.OPERATION);
  }

  @Override
  public FeatureInstance create(BrokerContext broker) {
    return new ShareAssembly(broker);
  }
}
