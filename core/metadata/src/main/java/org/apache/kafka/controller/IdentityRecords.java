package org.apache.kafka.controller;

import io.millrace.metadata.identity.ClusterIncarnation;
import io.millrace.metadata.identity.MetadataRestores;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/// Appends records for which Kafka has no request.
public final class IdentityRecords {
  private IdentityRecords() {}

  /// Sets the incarnation id unless there is one, and skips producer ids unless there is only one
  /// broker, which detects a restore itself. Does nothing on an inactive controller. Any thread.
  ///
  /// @param restores the count of [MetadataRestores] is raised to it
  public static void write(
      QuorumController controller, Uuid incarnation, long producerIdGap, int restores) {
    var _ =
        controller.appendWriteEvent(
            "writeIdentity",
            OptionalLong.empty(),
            () -> {
              List<ApiMessageAndVersion> records = new ArrayList<>();
              ConfigResource resource = ClusterIncarnation.RESOURCE;
              if (!controller
                  .configurationControl()
                  .getConfigs(resource)
                  .containsKey(ClusterIncarnation.KEY)) {
                records.add(
                    new ApiMessageAndVersion(
                        new ConfigRecord()
                            .setResourceType(resource.type().id())
                            .setResourceName(resource.name())
                            .setName(ClusterIncarnation.KEY)
                            .setValue(incarnation.toString()),
                        (short) 0));
              }
              ConfigRecord count = MetadataRestores.toRecord(restores);
              String recorded =
                  controller
                      .configurationControl()
                      .currentTopicConfig(count.resourceName())
                      .getOrDefault(count.name(), "0");
              if (Integer.parseInt(recorded) < restores) {
                records.add(new ApiMessageAndVersion(count, (short) 0));
              }
              if (producerIdGap > 0
                  && controller.clusterControl().brokerRegistrations().size() > 1) {
                RestoredTopics.skipProducerIds(
                    controller, RestoredTopics.nextProducerId(controller) + producerIdGap, records);
              }
              return ControllerResult.atomicOf(records, null);
            });
  }
}
