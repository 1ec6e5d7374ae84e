package io.millrace.benchmark.load;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.ElectionNotNeededException;
import org.apache.kafka.common.errors.TopicExistsException;

/// An admin client that repeats each request until it succeeds.
public final class ClusterAdmin implements AutoCloseable {
  final JavaClient client;
  final Admin admin;

  public ClusterAdmin(JavaClient client) {
    this.client = client;
    var settings = new HashMap<>(client.withBackoff(20).settings());
    // Each time-out closes a connection, and so costs a starting node another TLS handshake.
    settings.putIfAbsent("request.timeout.ms", 5_000);
    settings.put("default.api.timeout.ms", 15_000);
    admin = Admin.create(settings);
  }

  public <T> T get(String subject, Function<Admin, KafkaFuture<T>> request) {
    return await(subject, request, _ -> true);
  }

  /// Returns the first response that is as wanted.
  public <T> T await(String subject, Function<Admin, KafkaFuture<T>> request, Predicate<T> wanted) {
    var result = new CompletableFuture<T>();
    Waits.until(
        subject,
        () -> {
          T response = request.apply(admin).get();
          return wanted.test(response) && result.complete(response);
        });
    return result.resultNow();
  }

  /// @param done the error which shows that an earlier attempt has succeeded
  void change(String subject, Function<Admin, KafkaFuture<?>> request, Class<?> done) {
    Waits.until(
        subject,
        () -> {
          try {
            request.apply(admin).get();
          } catch (ExecutionException e) {
            if (!done.isInstance(e.getCause())) {
              throw e;
            }
          }
          return true;
        });
  }

  public void awaitNodes(int count) {
    await(count + " nodes", it -> it.describeCluster().nodes(), nodes -> nodes.size() == count);
  }

  public QuorumInfo quorum() {
    return await(
        "a controller", it -> it.describeMetadataQuorum().quorumInfo(), it -> it.leaderId() > 0);
  }

  public void electPreferred() {
    change(
        "preferred leaders",
        it -> it.electLeaders(ElectionType.PREFERRED, null).all(),
        ElectionNotNeededException.class);
  }

  /// Also waits for the group's coordinator.
  public Collection<OffsetAndMetadata> committed(String group) {
    return get(group, it -> it.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata())
        .values();
  }

  /// Returns when the metadata has every leader.
  public Topic create(NewTopic topic) {
    change(topic.name(), it -> it.createTopics(List.of(topic)).all(), TopicExistsException.class);
    return topic(topic.name());
  }

  public Topic topic(String name) {
    return new Topic(this, describe(name, _ -> true));
  }

  /// Waits until every partition has a leader and is as wanted.
  TopicDescription describe(String name, Predicate<TopicPartitionInfo> wanted) {
    Predicate<TopicPartitionInfo> isLed = it -> it.leader() != null && !it.leader().isEmpty();
    return await(
        "the leaders and replicas of " + name,
        it -> Objects.requireNonNull(it.describeTopics(List.of(name)).topicNameValues().get(name)),
        topic -> topic.partitions().stream().allMatch(isLed.and(wanted)));
  }

  @Override
  public void close() {
    admin.close(Duration.ZERO);
  }
}
