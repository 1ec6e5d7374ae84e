package io.millrace.linking.sync;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.Operation;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.Link;
import io.millrace.linking.state.PeerOperations;
import io.millrace.linking.sync.GroupSettingsSync.Setting;
import io.millrace.metadata.config.DeadLetterSettings;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.spi.management.OperationContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.image.MetadataImage;

/// The authors of a source's [DeadLetterSettings]. They follow the settings, or a group could copy
/// records here that its author may not read.
///
/// @param byKey by `SETTING GROUP`; empty for a setting without an author
public record DeadLetterAuthors(Map<String, String> byKey) {
  private static final DeadLetterAuthors UNKNOWN = new DeadLetterAuthors(Map.of());

  public record GroupIds(List<String> groups) {}

  /// Omits the groups whose settings the caller may not describe.
  public static final Operation<GroupIds, DeadLetterAuthors> READ =
      PeerOperations.peer("dead-letter-authors", GroupIds.class, new TypeReference<>() {}, null);

  public static DeadLetterAuthors read(
      MetadataImage image, OperationContext context, GroupIds request) {
    Map<String, String> authors = new TreeMap<>();
    for (String group : request.groups) {
      if (context.may(AclOperation.DESCRIBE_CONFIGS, ResourceType.GROUP, group)) {
        for (String setting : DeadLetterSettings.KEYS) {
          authors.put(
              key(group, setting),
              DeadLetterSettings.authorTable(setting).getOrDefault(image, group, ""));
        }
      }
    }
    return new DeadLetterAuthors(authors);
  }

  static CompletableFuture<DeadLetterAuthors> fetch(
      LinkHost host, Link link, List<Setting> settings) {
    List<String> groups =
        settings.stream()
            .filter(it -> DeadLetterSettings.KEYS.contains(it.key()))
            .map(Setting::group)
            .distinct()
            .toList();
    return groups.isEmpty() || !link.remoteSupportsLinks()
        ? completedFuture(UNKNOWN)
        : host.callRemote(link, READ, new GroupIds(groups))
            .exceptionallyCompose(failure ->
                Requests.isUnknownOperation(failure)
                    ? completedFuture(UNKNOWN)
                    : failedFuture(failure));
  }

  List<LinkUpdate> updates(MetadataImage image, Stream<Setting> copies) {
    List<LinkUpdate> updates = new ArrayList<>();
    copies.forEach(copy -> {
      var table = DeadLetterSettings.authorTable(copy.key());
      if (byKey.get(key(copy.group(), copy.key())) instanceof String author
          && !author.equals(table.getOrDefault(image, copy.group(), ""))) {
        updates.add(
            LinkUpdate.of(table.put(image, copy.group(), author.isEmpty() ? null : author)));
      }
    });
    return updates;
  }

  private static String key(String group, String setting) {
    return setting + " " + group;
  }
}
