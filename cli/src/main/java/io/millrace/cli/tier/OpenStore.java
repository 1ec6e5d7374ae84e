package io.millrace.cli.tier;

import io.millrace.cli.command.CommandFailure;
import io.millrace.cli.input.TextInput;
import io.millrace.runtime.real.RealWorld;
import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.StoreSettings;
import io.millrace.tiering.store.objects.Inventory;
import io.millrace.tiering.store.objects.ObjectSegmentStore;
import io.millrace.tiering.store.open.SegmentStores;
import io.millrace.tiering.store.transfer.Call;
import java.nio.file.FileSystemException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.config.ConfigException;

/// A store while a command reads it.
final class OpenStore implements AutoCloseable {
  private final String url;
  private final RealWorld world = RealWorld.builder().loops(1).build();
  private final ObjectSegmentStore store;

  OpenStore(StoreSettings settings) {
    url = settings.getString(StoreSettings.STORE);
    try {
      store = SegmentStores.ofObjects(settings, world);
    } catch (ConfigException e) {
      world.close();
      throw CommandFailure.usage(String.valueOf(e.getMessage()), "");
    }
  }

  /// @throws CommandFailure with what the store says
  <T> T ask(Function<Inventory, Call<T>> question) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    question
        .apply(store.inventory())
        .start(Completion.of(answer::complete, answer::completeExceptionally));
    try {
      return answer.join();
    } catch (CompletionException e) {
      Throwable cause = Objects.requireNonNull(e.getCause());
      String reason =
          cause instanceof FileSystemException file && file.getReason() == null
              ? ": " + TextInput.reason(file)
              : "";
      throw CommandFailure.failed(cause.getMessage() + reason, "");
    }
  }

  /// The partitions of topics by their names or ids; all where none is named.
  List<TopicIdPartition> partitions(List<String> topics) {
    List<TopicIdPartition> all = ask(Inventory::partitions);
    if (all.isEmpty()) {
      throw CommandFailure.failed(
          url + " holds no topic",
          "name the store as the brokers' tier.store does; a topic appears with its first remote segment");
    }
    for (String topic : topics) {
      if (all.stream().noneMatch(each -> isOf(topic, each))) {
        throw CommandFailure.failed(
            url + " holds no topic " + topic, "`millrace tier verify --quick` lists what it holds");
      }
    }
    return all.stream()
        .filter(each -> topics.isEmpty() || topics.stream().anyMatch(topic -> isOf(topic, each)))
        .toList();
  }

  private static boolean isOf(String topic, TopicIdPartition partition) {
    return topic.equals(partition.topic()) || topic.equals(partition.topicId().toString());
  }

  @Override
  public void close() {
    store.close();
    world.close();
  }
}
