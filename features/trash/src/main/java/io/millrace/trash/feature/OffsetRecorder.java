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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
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
/// those that have changed. The request waits until its entry is durable, unless it may be an
/// ordinary commit. Thread-safe.
final class OffsetRecorder {
  private static final int READ_TIMEOUT_MS = 5_000;
  private static final long QUIET_NANOS = 600_000_000_000L;
  private static final int MAX_TRACKED_CLIENTS = 10_000;

  /// A script may set a group's offsets and then change them.
  private static final int RECORDED_COMMITS = 2;

  private record Series(long commits, long lastNanos) {}

  private record Committer(String group, Object connection) {}

  private final BrokerContext broker;
  private final OffsetTrash trash;

  /// The commits without membership, by a hash of group and connection.
  private final SequencedMap<Integer, Series> series = new LinkedHashMap<>();

  /// Completed when the last commit that waits has been passed on.
  private final Map<Committer, CompletableFuture<Void>> waiting = new ConcurrentHashMap<>();

  OffsetRecorder(BrokerContext broker, OffsetTrash trash) {
    this.broker = broker;
    this.trash = trash;
  }

  ApiHandler<ApiMessage> around(ApiHandler<ApiMessage> inner) {
    return (request, body, out) -> {
      if (!(body instanceof OffsetCommitRequestData commit)) {
        handleAdminRequest(inner, request, body, out);
      } else if (commit.generationIdOrMemberEpoch() < 0) {
        handleCommit(inner, request, commit, out);
      } else {
        inner.handle(request, body, out);
      }
    };
  }

  /// A connection's commits for a group keep their order, although some wait for their entry.
  private void handleCommit(
      ApiHandler<ApiMessage> inner,
      Request request,
      OffsetCommitRequestData commit,
      Responder out) {
    var committer = new Committer(commit.groupId(), request.connection().id());
    boolean isReset = request.caller().isNode() || isReset(commit.groupId(), request);
    if (!isReset && !waiting.containsKey(committer)) {
      inner.handle(request, commit, out);
      return;
    }
    var passedOn = new CompletableFuture<Void>();
    CompletableFuture<Void> earlier = waiting.put(committer, passedOn);
    // The resets of many groups, as in a restore, share their syncs.
    out.allowOverlap();
    var _ =
        Objects.requireNonNullElse(earlier, CompletableFuture.completedFuture(null))
            .thenCompose(_ ->
                isReset
                    ? prepareReset(request, commit, out).exceptionally(_ -> out)
                    : CompletableFuture.completedFuture(out))
            .thenAcceptAsync(
                responder -> inner.handle(request, commit, responder), request.connection().loop())
            .whenComplete((_, failure) -> {
              waiting.remove(committer, passedOn);
              passedOn.complete(null);
              if (failure != null) {
                out.fail(ErrorResponses.unwrap(failure));
              }
            });
  }

  /// An unknown client that only advances its offsets may be a consumer, so it does not wait for
  /// the disk.
  private CompletableFuture<Responder> prepareReset(
      Request request, OffsetCommitRequestData commit, Responder out) {
    Map<TopicPartition, Offset> requested = requested(commit);
    return prepare(
        request,
        Cause.OFFSET_RESET,
        () -> differing(commit.groupId(), requested),
        it ->
            origin(request) != Origin.UNKNOWN_CLIENT
                || it.offset() > requested.getOrDefault(it.partition(), it).offset(),
        out);
  }

  /// @param waitsFor selects the offsets whose entry must be durable before the request runs
  /// @return completed when the request may run
  private CompletableFuture<Responder> prepare(
      Request request,
      Cause cause,
      Supplier<CompletableFuture<List<Offset>>> read,
      Predicate<Offset> waitsFor,
      Responder out) {
    return read.get()
        .thenCompose(before -> {
          List<SavedOffsets> entries = trash.prepare(cause, origin(request), before);
          if (entries.isEmpty()) {
            return CompletableFuture.completedFuture(out);
          }
          var recording = new Recording(trash, cause, entries, read, out);
          return before.stream().anyMatch(waitsFor)
              ? trash.file.sync().<Responder>thenApply(_ -> recording)
              : CompletableFuture.<Responder>completedFuture(recording);
        });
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
    Cause cause =
        switch (body) {
          case AlterShareGroupOffsetsRequestData _ -> Cause.OFFSET_RESET;
          case DeleteGroupsRequestData _ -> Cause.GROUP_DELETION;
          default -> Cause.OFFSET_DELETION;
        };
    Supplier<CompletableFuture<List<Offset>>> read =
        switch (body) {
          case OffsetDeleteRequestData it -> () -> committed(Set.of(it.groupId()));
          case DeleteShareGroupOffsetsRequestData it -> () -> shareStarts(Set.of(it.groupId()));
          case AlterShareGroupOffsetsRequestData it -> () -> shareStarts(Set.of(it.groupId()));
          case DeleteGroupsRequestData it -> () -> all(new LinkedHashSet<>(it.groupsNames()));
          default -> throw new IllegalArgumentException("unexpected API " + body.apiKey());
        };
    var _ =
        prepare(request, cause, read, _ -> true, out)
            .thenAcceptAsync(
                responder -> inner.handle(request, body, responder), request.connection().loop())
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

  private Map<TopicPartition, Offset> requested(OffsetCommitRequestData commit) {
    TopicsImage topics = broker.quorum().image().topics();
    Map<TopicPartition, Offset> offsets = new LinkedHashMap<>();
    for (var requested : commit.topics()) {
      TopicImage topic =
          requested.topicId().equals(Uuid.ZERO_UUID)
              ? topics.getTopic(requested.name())
              : topics.getTopic(requested.topicId());
      for (var partition : requested.partitions()) {
        if (topic != null && topic.partitions().containsKey(partition.partitionIndex())) {
          var id = new TopicPartition(topic.name(), partition.partitionIndex());
          offsets.put(
              id,
              new Offset(
                  commit.groupId(),
                  false,
                  id,
                  topic.id().toString(),
                  partition.committedOffset(),
                  ""));
        }
      }
    }
    return offsets;
  }

  /// The current offsets that differ from the requested ones. Other partitions are left out,
  /// because other clients may commit at the same time.
  private CompletableFuture<List<Offset>> differing(
      String group, Map<TopicPartition, Offset> requested) {
    return committed(Set.of(group))
        .thenApply(all -> {
          Map<TopicPartition, Offset> offsets = new LinkedHashMap<>(requested);
          offsets.replaceAll(
              (id, it) -> new Offset(group, false, id, it.topicId(), UndoReference.NO_OFFSET, ""));
          all.forEach(it -> offsets.replace(it.partition(), it));
          return requested.values().stream()
              .flatMap(target ->
                  Stream.ofNullable(offsets.get(target.partition()))
                      .filter(it -> it.offset() != target.offset()))
              .toList();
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

  /// Settles the prepared entries of a request before its response is sent.
  private record Recording(
      OffsetTrash trash,
      Cause cause,
      List<SavedOffsets> entries,
      Supplier<CompletableFuture<List<Offset>>> read,
      Responder out)
      implements Responder {
    @Override
    public void respond(ApiMessage response) {
      // If the offsets cannot be read again, all of them may have changed.
      CompletableFuture<Predicate<Offset>> changed =
          isRefusedReset(response)
              ? CompletableFuture.completedFuture(_ -> false)
              : read.get().exceptionally(_ -> List.of()).thenApply(this::changedIn);
      var _ =
          changed
              .thenCompose(which -> trash.settle(entries, which))
              .whenComplete((_, _) -> out.respond(response));
    }

    /// Members may commit meanwhile, so a deletion counts only offsets that are gone.
    private Predicate<Offset> changedIn(List<Offset> after) {
      Function<Offset, List<?>> key =
          it -> List.of(it.group(), it.partition(), cause == Cause.OFFSET_RESET ? it.offset() : 0);
      Set<List<?>> unchanged = after.stream().map(key).collect(Collectors.toSet());
      return it -> !unchanged.contains(key.apply(it));
    }

    @Override
    public void fail(Throwable failure) {
      var _ = trash.settle(entries, _ -> false);
      out.fail(failure);
    }
  }

  private static boolean isRefusedReset(ApiMessage response) {
    return !GroupOffsets.resetErrors(response).contains(Errors.NONE);
  }
}
