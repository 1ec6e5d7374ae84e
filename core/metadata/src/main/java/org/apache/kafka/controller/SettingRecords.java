package org.apache.kafka.controller;

import io.millrace.metadata.config.DeadLetterSettings;
import io.millrace.metadata.table.Put;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.jspecify.annotations.Nullable;

/// Changes settings as Kafka's controller does. The same batch stores the author of the
/// [DeadLetterSettings] among them, and keeps the eligible leaders of offline partitions. Any
/// thread.
///
/// @param author null removes the previous author
public record SettingRecords(
    QuorumController controller, ControllerRequestContext context, @Nullable String author) {
  public CompletableFuture<Map<ConfigResource, ApiError>> replace(
      Map<ConfigResource, Map<String, String>> changes, boolean forwarded) {
    return write(
        changes,
        () -> controller.configurationControl().legacyAlterConfigs(changes, false, forwarded));
  }

  public CompletableFuture<Map<ConfigResource, ApiError>> alter(
      Map<ConfigResource, Map<String, Map.Entry<AlterConfigOp.OpType, String>>> changes,
      boolean forwarded) {
    return write(
        changes,
        () -> controller.configurationControl().incrementalAlterConfigs(changes, false, forwarded));
  }

  private CompletableFuture<Map<ConfigResource, ApiError>> write(
      Map<ConfigResource, ? extends Map<String, ?>> changes,
      Supplier<ControllerResult<Map<ConfigResource, ApiError>>> decide) {
    return controller.appendWriteEvent(
        "alterConfigs",
        context.deadlineNs(),
        () -> {
          var result = decide.get();
          List<ApiMessageAndVersion> records = new ArrayList<>(result.records());
          records.addAll(EligibleLeaders.keepOffline(controller.replicationControl(), records));
          changes.forEach((resource, settings) -> {
            if (resource.type() == ConfigResource.Type.GROUP
                && Objects.requireNonNull(result.response().get(resource)).isSuccess()) {
              DeadLetterSettings.KEYS.stream()
                  .filter(settings::containsKey)
                  .forEach(key -> putAuthor(resource.name(), key, records));
            }
          });
          return ControllerResult.atomicOf(records, result.response());
        });
  }

  private void putAuthor(String group, String key, List<ApiMessageAndVersion> records) {
    Put put = DeadLetterSettings.authorTable(key).put(group, author);
    if (Objects.equals(
        author, put.current(controller.configurationControl()::currentTopicConfig))) {
      return;
    }
    ConfigRecord entry = put.toRecord();
    if (Utils.utf8Length(entry.name() + author) > Short.MAX_VALUE) {
      throw new PolicyViolationException("The group id is too long for dead letters.");
    }

    records.add(new ApiMessageAndVersion(entry, (short) 0));
  }
}
