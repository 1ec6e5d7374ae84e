package io.millrace.trash.feature;

import io.millrace.admin.change.ClientConsent;
import io.millrace.admin.trash.UndoReference;
import io.millrace.coordination.group.InitialOffsets;
import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.ErrorResponses;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import io.millrace.peer.GroupOffsets;
import io.millrace.spi.BrokerContext;
import io.millrace.spi.management.Deadlines;
import io.millrace.trash.feature.SavedOffsets.Cause;
import io.millrace.trash.feature.SavedOffsets.Offset;
import io.millrace.trash.feature.SavedOffsets.Origin;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.TopicsImage;

/// Reads a group's offsets before and after each request that resets or deletes them, and saves
/// those that have changed. Thread-safe.
final class OffsetRecorder {
  private static final int READ_TIMEOUT_MS = 5_000;
  private static final long QUIET_NANOS = 600_000_000_000L;
  private static final int MAX_TRACKED_CLIENTS = 10_000;

  /// A script may set a group's offsets and then change them.
  private static final int RECORDED_COMMITS = 2;

  private record Series(long commits, long lastNanos) {}

  private final BrokerContext broker;
  private final OffsetTrash trash;

  /// The commits without membership, by a hash of group and connection.
  private final SequencedMap<Integer, Series> series = new LinkedHashMap<>();

  OffsetRecorder(BrokerContext broker, OffsetTrash trash) {
    this.broker = broker;
    this.trash = trash;
  }

  ApiHandler<ApiMessage> around(ApiHandler<ApiMessage> inner) {
    return (request, body, out) -> {
      if (!(body instanceof OffsetCommitRequestData commit)) {
        handleAdminRequest(inner, request, body, out);
      } else if (commit.generationIdOrMemberEpoch() < 0
          && (request.caller().isNode() || isReset(commit.groupId(), request))) {
        // The commit does not wait for the read, so a connection's commits keep their order.

        inner.handle(
            request, body, new Recording(request, Cause.OFFSET_RESET, reader(commit), out));
      } else {
        inner.handle(request, body, out);
      }
    };
  }

  /// A reset is the same request as the commit of a consumer with assigned partitions. An unknown
  /// client counts as a consumer once it keeps committing on one connection.
  private boolean isReset(String group, Request request) {
    String clientId = String.valueOf(request.clientId());
    if (request.connection().identity().isGroupAdmin()) {
      return true;
    }
    if (clientId.startsWith("consumer-")) {
      return false;
    }
    if (ClientConsent.isAdminTool(clientId) || ClientConsent.isBroker(clientId)) {
      return true;
    }
    long now = broker.world().clock().nanos();
    int key = Objects.hash(group, request.connection().id());
    synchronized (series) {
      Series last = series.get(key);
      long commits = last == null || now - last.lastNanos > QUIET_NANOS ? 1 : last.commits + 1;
      series.putLast(key, new Series(commits, now));
      if (series.size() > MAX_TRACKED_CLIENTS) {
        series.pollFirstEntry();
      }
      return commits <= RECORDED_COMMITS;
    }
  }

  private void handleAdminRequest(
      ApiHandler<ApiMessage> inner, Request request, ApiMessage body, Responder out) {
    Recording recording =
        switch (body) {
          case OffsetDeleteRequestData it ->
              new Recording(
                  request, Cause.OFFSET_DELETION, () -> committed(Set.of(it.groupId())), out);
          case DeleteShareGroupOffsetsRequestData it ->
              new Recording(
                  request, Cause.OFFSET_DELETION, () -> shareStarts(Set.of(it.groupId())), out);
          case AlterShareGroupOffsetsRequestData it ->
              new Recording(
                  request, Cause.OFFSET_RESET, () -> shareStarts(Set.of(it.groupId())), out);
          case DeleteGroupsRequestData it ->
              new Recording(
                  request,
                  Cause.GROUP_DELETION,
                  () -> all(new LinkedHashSet<>(it.groupsNames())),
                  out);
          default -> throw new IllegalArgumentException("unexpected API " + body.apiKey());
        };
    var _ =
        recording
            .before
            .thenRunAsync(() -> inner.handle(request, body, recording), request.connection().loop())
            .exceptionally(failure -> {
              out.fail(ErrorResponses.unwrap(failure));
              return null;
            });
  }

  private static Origin origin(Request request) {
    String clientId = String.valueOf(request.clientId());
    boolean mayBeLink =
        request.api() == ApiKeys.ALTER_SHARE_GROUP_OFFSETS && ClientConsent.isBroker(clientId);
    if (ClientConsent.isFrontEnd(clientId) && !mayBeLink) {
      return Origin.OPERATOR;
    }
    return request.api() != ApiKeys.OFFSET_COMMIT
            || request.caller().isNode()
            || request.connection().identity().isGroupAdmin()
            || ClientConsent.isAdminTool(clientId)
        ? Origin.ADMIN_CLIENT
        : Origin.UNKNOWN_CLIENT;
  }

  /// Only the request's partitions, because other clients may commit at the same time.
  private Supplier<CompletableFuture<List<Offset>>> reader(OffsetCommitRequestData commit) {
    TopicsImage topics = broker.quorum().image().topics();
    Map<TopicPartition, Offset> absent = new LinkedHashMap<>();
    for (var requested : commit.topics()) {
      TopicImage topic =
          requested.topicId().equals(Uuid.ZERO_UUID)
              ? topics.getTopic(requested.name())
              : topics.getTopic(requested.topicId());
      for (var partition : requested.partitions()) {
        if (topic != null && topic.partitions().containsKey(partition.partitionIndex())) {
          var id = new TopicPartition(topic.name(), partition.partitionIndex());
          absent.put(
              id,
              new Offset(
                  commit.groupId(), false, id, topic.id().toString(), UndoReference.NO_OFFSET, ""));
        }
      }
    }
    return () ->
        committed(Set.of(commit.groupId()))
            .thenApply(all -> {
              Map<TopicPartition, Offset> offsets = new LinkedHashMap<>(absent);
              all.forEach(it -> offsets.replace(it.partition(), it));
              return List.copyOf(offsets.values());
            });
  }

  private CompletableFuture<List<Offset>> all(Set<String> groups) {
    return committed(groups)
        .thenCombine(
            shareStarts(groups),
            (some, others) -> Stream.concat(some.stream(), others.stream()).toList());
  }

  private CompletableFuture<List<Offset>> committed(Set<String> groups) {
    TopicsImage topics = broker.quorum().image().topics();
    return broker
        .groups()
        .offsetsOfGroups(groups)
        .thenApply(all ->
            all.stream()
                .filter(it ->
                    !InitialOffsets.isUnused(
                        topics, it.partition().topic(), it.partition().partition(), it.offset()))
                .map(it ->
                    Offset.of(
                        it,
                        topics.getTopic(it.partition().topic()) instanceof TopicImage topic
                            ? topic.id()
                            : Uuid.ZERO_UUID))
                .toList());
  }

  private CompletableFuture<List<Offset>> shareStarts(Set<String> groups) {
    return Deadlines.run(
            broker.dutyLoop(),
            READ_TIMEOUT_MS,
            () -> broker.groups().shareOffsets(groups::contains))
        .exceptionally(_ -> List.of())
        .thenApply(described -> {
          List<Offset> starts = new ArrayList<>();
          for (var group : described) {
            for (var topic : group.topics()) {
              for (var partition : topic.partitions()) {
                if (partition.errorCode() == Errors.NONE.code() && partition.startOffset() >= 0) {
                  starts.add(
                      new Offset(
                          group.groupId(),
                          true,
                          new TopicPartition(topic.topicName(), partition.partitionIndex()),
                          topic.topicId().toString(),
                          partition.startOffset(),
                          ""));
                }
              }
            }
          }
          return starts;
        });
  }

  private final class Recording implements Responder {
    private final Origin origin;
    private final Cause cause;
    private final Supplier<CompletableFuture<List<Offset>>> read;
    private final Responder out;
    final CompletableFuture<List<Offset>> before;

    Recording(
        Request request,
        Cause cause,
        Supplier<CompletableFuture<List<Offset>>> read,
        Responder out) {
      this.origin = origin(request);
      this.cause = cause;
      this.read = read;
      this.out = out;
      this.before = read.get();
    }

    @Override
    public void respond(ApiMessage response) {
      if (isRefusedReset(response)) {
        out.respond(response);
        return;
      }
      var _ =
          before
              .thenCompose(_ -> read.get())
              .thenAccept(this::save)
              .whenComplete((_, _) -> out.respond(response));
    }

    /// Members may commit meanwhile, so a deletion counts only offsets that are gone.
    private void save(List<Offset> after) {
      Function<Offset, List<?>> key =
          it -> List.of(it.group(), it.partition(), cause == Cause.OFFSET_RESET ? it.offset() : 0);
      Set<List<?>> unchanged = after.stream().map(key).collect(Collectors.toSet());
      before.resultNow().stream()
          .filter(it -> !unchanged.contains(key.apply(it)))
          .collect(Collectors.groupingBy(Offset::group, TreeMap::new, Collectors.toList()))
          .forEach((group, offsets) -> trash.save(cause, origin, group, offsets));
    }

    @Override
    public void fail(Throwable failure) {
      out.fail(failure);
    }
  }

  private static boolean isRefusedReset(ApiMessage response) {
    return !GroupOffsets.resetErrors(response).contains(Errors.NONE);
  }
}
