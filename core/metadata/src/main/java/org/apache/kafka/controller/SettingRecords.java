package org.apache.kafka.controller;

import io.millrace.metadata.config.DeadLetterSettings;
import io.millrace.metadata.table.Put;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.jspecify.annotations.Nullable;

/// Changes settings as Kafka's controller does, within the limits of prefixes. The same batch
/// stores the author of the [DeadLetterSettings] among them, and keeps the eligible leaders of
/// offline partitions. Any thread.
///
/// @param author null removes the previous author
public record SettingRecords(
    LimitChecks limits,
    ControllerRequestContext context,
    @Nullable String author,
    boolean validateOnly) {
  public CompletableFuture<Map<ConfigResource, ApiError>> replace(
      Map<ConfigResource, Map<String, String>> changes, boolean forwarded) {
    return write(
        changes,
        some -> controller().configurationControl().legacyAlterConfigs(some, false, forwarded));
  }

  public CompletableFuture<Map<ConfigResource, ApiError>> alter(
      Map<ConfigResource, Map<String, Map.Entry<AlterConfigOp.OpType, String>>> changes,
      boolean forwarded) {
    return write(
        changes,
        some ->
            controller().configurationControl().incrementalAlterConfigs(some, false, forwarded));
  }

  private QuorumController controller() {
    return limits.controller;
  }

  private <C extends Map<String, ?>> CompletableFuture<Map<ConfigResource, ApiError>> write(
      Map<ConfigResource, C> changes,
      Function<Map<ConfigResource, C>, ControllerResult<Map<ConfigResource, ApiError>>> decide) {
    return controller()
        .appendWriteEvent(
            "alterConfigs",
            context.deadlineNs(),
            () -> {
              var result = decide.apply(changes);
              Map<ConfigResource, ApiError> errors = limits.refuseSettings(result.records());
              if (!errors.isEmpty()) {
                Map<ConfigResource, C> rest = new LinkedHashMap<>(changes);
                rest.keySet().removeAll(errors.keySet());
                result = decide.apply(rest);
              }
              errors.putAll(result.response());
              List<ApiMessageAndVersion> records = new ArrayList<>(result.records());
              records.addAll(
                  EligibleLeaders.keepOffline(controller().replicationControl(), records));
              changes.forEach((resource, settings) -> {
                if (resource.type() == ConfigResource.Type.GROUP
                    && Objects.requireNonNull(errors.get(resource)).isSuccess()) {
                  DeadLetterSettings.KEYS.stream()
                      .filter(settings::containsKey)
                      .forEach(key -> putAuthor(resource.name(), key, records));
                }
              });
              return ControllerResult.atomicOf(validateOnly ? List.of() : records, errors);
            });
  }

  private void putAuthor(String group, String key, List<ApiMessageAndVersion> records) {
    Put put = DeadLetterSettings.authorTable(key).put(group, author);
    if (Objects.equals(
        author, put.current(controller().configurationControl()::currentTopicConfig))) {
      return;
    }
    ConfigRecord entry = put.toRecord();
    if (Utils.utf8Length(entry.name() + author) > Short.MAX_VALUE) {
      throw new PolicyViolationException("The group id is too long for dead letters.");
    }

    records.add(new ApiMessageAndVersion(entry, (short) 0));
  }
}
