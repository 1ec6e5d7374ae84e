package io.millrace.spi;

import io.millrace.admin.report.SettingWarning;
import io.millrace.metadata.image.ImageListener;
import io.millrace.network.request.connection.ApiTable;
import io.millrace.runtime.budget.Budgets;
import io.millrace.runtime.metrics.MetricSource;
import io.millrace.spi.management.OperationRegistry;
import java.util.List;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.loader.LoaderManifest;

/// The running part of a feature on one node.
///
/// A node registers handlers, operations and metrics, calls [#start], publishes metadata images,
/// and finally calls [#stop]. A dedicated controller uses only [#metrics] and [#close].
public interface FeatureInstance extends ImageListener {

  /// Adds Kafka APIs to the broker's listeners.
  default void registerHandlers(ApiTable.Builder apis) {}

  /// Adds the budgets of an instance that was created before its node.
  default void registerBudgets(Budgets budgets) {}

  /// Adds operations to the management API.
  default void registerOperations(OperationRegistry registry) {}

  default List<MetricSource> metrics() {
    return List.of();
  }

  /// Problems of its configuration, which `health` reports.
  default List<SettingWarning> settingWarnings() {
    return List.of();
  }

  /// Called before the broker joins the cluster. Must not block.
  default void start() {}

  /// Called on the `metadata` loop, after partitions and coordinators have applied the image and
  /// before clients see it. Must not block.
  @Override
  default void onImage(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {}

  /// Called during a clean shutdown, before coordinators and partitions close. Must not block.
  default void stop() {}

  /// Releases threads outside the node's `World`. Called only for instances that were passed to
  /// `Node.start`, after the node has ended, cleanly or not. May block briefly; must be idempotent.
  default void close() {}
}
