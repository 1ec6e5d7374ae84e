package org.apache.kafka.controller;

import io.millrace.metadata.config.AddedTopicSettings;
import io.millrace.metadata.identity.TopicDeletion;
import io.millrace.metadata.identity.TopicDeletion.Copies;
import io.millrace.metadata.table.TableRegistry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.RemoveTopicRecord;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.jspecify.annotations.Nullable;

/// Deletes topics as Kafka does, and adds a [TopicDeletion] to the batch of each.
public final class RecordedDeletions {
  private static final int RETAINED_ROWS = 10_000;

  /// The table is sorted only once in so many deletions.
  private static final int SLACK_ROWS = 1_000;

  private RecordedDeletions() {}

  /// Any thread.
  public static CompletableFuture<Map<Uuid, ApiError>> delete(
      Controller controller, ControllerRequestContext context, Collection<Uuid> ids, long nowMs) {
    return controller instanceof QuorumController quorum && !ids.isEmpty()
        ? quorum.appendWriteEvent(
            "deleteTopics", context.deadlineNs(), () -> decide(quorum, context, ids, nowMs))
        : controller.deleteTopics(context, ids);
  }

  private static ControllerResult<Map<Uuid, ApiError>> decide(
      QuorumController controller,
      ControllerRequestContext context,
      Collection<Uuid> ids,
      long nowMs)
      throws ReflectiveOperationException {
    ConfigurationControlManager settings = controller.configurationControl();
    long offset =
        RestoredTopics.part(controller, "offsetControl", OffsetControlManager.class)
            .nextWriteOffset();
    var deleted = controller.replicationControl().deleteTopics(context, ids);
    List<ApiMessageAndVersion> records = new ArrayList<>();
    for (ApiMessageAndVersion removal : deleted.records()) {
      Uuid id = ((RemoveTopicRecord) removal.message()).topicId();
      String topic = controller.replicationControl().getTopic(id).name();
      var deletion = new TopicDeletion(topic, offset, nowMs, copies(settings, topic));
      records.add(row(id, deletion));
      records.add(removal);
    }
    oldestRows(settings).stream()
        .filter(id -> !ids.contains(id))
        .forEach(id -> records.add(row(id, null)));
    // A large request is split into batches of an even size, so each pair stays atomic.
    return ControllerResult.of(records, deleted.response());
  }

  private static Copies copies(ConfigurationControlManager settings, String topic) {
    String key = AddedTopicSettings.TRASH_ENABLE;
    String enabled =
        settings.currentTopicConfig(topic).getOrDefault(key, settings.clusterConfig().get(key));
    if (enabled == null) {
      return Copies.DEFAULT;
    }
    return enabled.trim().equalsIgnoreCase("false") ? Copies.ERASED : Copies.KEPT;
  }

  private static List<Uuid> oldestRows(ConfigurationControlManager settings) {
    Map<String, String> rows =
        settings.currentTopicConfig(TableRegistry.DELETED_TOPICS.resourceName());
    return rows.size() <= RETAINED_ROWS + SLACK_ROWS
        ? List.of()
        : TopicDeletion.TABLE.rows(rows).entrySet().stream()
            .sorted(
                Map.Entry.<Uuid, TopicDeletion>comparingByValue(
                        Comparator.comparingLong(TopicDeletion::offset))
                    .thenComparing(Map.Entry.comparingByKey()))
            .limit(rows.size() - RETAINED_ROWS)
            .map(Map.Entry::getKey)
            .toList();
  }

  private static ApiMessageAndVersion row(Uuid topicId, @Nullable TopicDeletion deletion) {
    return new ApiMessageAndVersion(
        TopicDeletion.TABLE.put(topicId, deletion).toRecord(), (short) 0);
  }
}
