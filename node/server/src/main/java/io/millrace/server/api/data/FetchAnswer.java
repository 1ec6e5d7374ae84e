package io.millrace.server.api.data;

import io.millrace.network.request.connection.Answer;
import io.millrace.network.request.connection.WireConnection;
import io.millrace.network.request.connection.WireHeader;
import io.millrace.network.request.traffic.LoopTraffic;
import io.millrace.replication.follower.ImpairedFetch;
import io.millrace.replication.hosted.HostedTopic;
import io.millrace.replication.hosted.LeaderHints;
import io.millrace.replication.hosted.TopicTable;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.ReadAnswer;
import io.millrace.replication.partition.ReadRequest;
import io.millrace.replication.session.FetchPartition;
import io.millrace.replication.session.FetchSession;
import io.millrace.replication.session.FetchSessions;
import io.millrace.replication.waiting.ProgressWatcher;
import io.millrace.runtime.Connection;
import io.millrace.runtime.FileSlice;
import io.millrace.runtime.Timer;
import io.millrace.security.Authorization;
import io.millrace.security.Caller;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// One fetch from its first look at the partitions until it is encoded: answered at once when there
/// is enough to say, else parked until a partition moves on or the reader's patience ends.
///
/// An incremental fetch looks at the partitions of its session that are due, over and over; what it
/// finds settled it does not look at again. Any other fetch looks at all it names.
///
/// Belongs to its connection's loop.
final class FetchAnswer extends Answer {

  /// KIP-392.
  private static final short FIRST_FROM_FOLLOWERS = 11;

  /// How long a follower may go without a new high watermark, which most often comes with the next
  /// records.
  private static final int WATERMARK_LINGER_MS = 20;

  private final WireConnection connection;
  private final int correlationId;
  private final FetchRequest request;
  private final FetchSessions sessions;
  private FetchSessions.Context context;
  private final ClusterTopics topics;
  private final Caller caller;
  private final Authorization authorization;
  private final ReadRequest ask = new ReadRequest();

  /// Where the answer names only what is news, else null.
  private final @Nullable FetchSession session;

  private final boolean pipelined;
  private final long receivedNanos;

  /// Whether the client may read as a follower does. Asked once a look, for all partitions.
  private boolean mayFollow;

  // The last look, and what it found.
  private List<FetchPartition> partitions;
  private ReadAnswer[] results;

  private @Nullable Watch watch;

  private @Nullable Timer timeout;
  private boolean answered;

  /// A follower is to learn of a new high watermark: with the next records, or without them soon.
  private boolean tellSoon;

  /// How long the last look asks to wait for remote storage, where it found no other records.
  private int remoteWaitMs;

  FetchAnswer(
      WireConnection connection,
      WireHeader header,
      FetchRequest request,
      FetchSessions sessions,
      FetchSessions.Context context,
      ClusterTopics topics,
      Authorization authorization) {
    this.connection = connection;
    this.correlationId = header.correlationId();
    this.caller = header.caller();
    this.authorization = authorization;
    this.request = request;
    this.sessions = sessions;
    this.context = context;
    this.topics = topics;
    this.session = context.incremental() ? context.session() : null;
    this.partitions = context.partitions();
    this.results = answers(partitions.size());
    this.pipelined = request.pipelining && context.session() != null;
    this.receivedNanos = pipelined ? sessions.clock().nanos() : 0;
    ask.cachedOnly = true;
    ask.replicaId = request.replicaId;
    ask.replicaEpoch = request.replicaEpoch;
    ask.leaderOnly = request.fromFollower() || request.version < FIRST_FROM_FOLLOWERS;
    if (request.fromFollower()) {
      ask.isolation = ReadRequest.Isolation.LOG_END;
    } else if (request.readCommitted) {
      ask.isolation = ReadRequest.Isolation.COMMITTED;
    }
  }

  private static ReadAnswer[] answers(int n) {
    return resized(new ReadAnswer[0], n);
  }

  private static ReadAnswer[] resized(ReadAnswer[] released, int n) {
    ReadAnswer[] answers = Arrays.copyOf(released, n);
    for (int i = released.length; i < n; i++) {
      answers[i] = new ReadAnswer();
    }
    return answers;
  }

  void start() {
    if (context.error() != Errors.NONE) {
      answer();
      return;
    }
    // What a follower has is what it had when it asked, however often it is looked at.
    ask.isProgress = request.fromFollower();
    boolean enough = look();
    ask.isProgress = false;
    if (enough || patienceMs() <= 0) {
      answer();
    } else {
      park();
    }
  }

  /// Looks again, at what is due by now.
  private boolean lookAgain() {
    FetchSession sparse = session;
    if (sparse != null) {
      releaseAll();
      partitions = sparse.due();
      if (results.length != partitions.size()) {
        results = resized(results, partitions.size());
      }
    }
    return look();
  }

  /// Reads the partitions.
  ///
  /// @return whether there is enough to answer
  private boolean look() {
    if (partitions.isEmpty() && session == null) {
      return true;
    }
    mayFollow =
        request.fromFollower()
            && results.length > 0
            && authorization.allowsOnCluster(caller, AclOperation.CLUSTER_ACTION);
    TopicTable hosted = topics.hosted();
    long bytes = 0;
    boolean news = false;
    boolean watermarks = false;
    remoteWaitMs = 0;
    for (int i = 0; i < results.length; i++) {
      FetchPartition asked = partitions.get(i);
      ReadAnswer result = results[i];
      result.release();
      read(asked, hosted, bytes, result);
      bytes += result.bytes();
      remoteWaitMs = Math.max(remoteWaitMs, result.remoteWaitMs());
      news |=
          result.error() != Errors.NONE
              || result.more()
              || result.diverging() != null
              || result.preferredReplica() >= 0;
      boolean named = asked.isNews(result, result.error());
      watermarks |= named;
      if (!named) {
        markCaughtUp(asked, hosted, result);
      }
    }
    tellSoon |= watermarks && request.fromFollower() && context.incremental();
    if (bytes > 0) {
      remoteWaitMs = 0;
    }
    return news || (bytes >= request.minBytes && remoteWaitMs == 0);
  }

  private int patienceMs() {
    return Math.max(request.maxWaitMs, remoteWaitMs);
  }

  private void markCaughtUp(FetchPartition asked, TopicTable hosted, ReadAnswer result) {
    FetchSession sparse = session;
    Partition partition = partition(asked, hosted);
    if (sparse != null && partition != null && result.atEnd()) {
      sparse.settle(asked, partition, result.progress());
    }
  }

  private void read(FetchPartition asked, TopicTable hosted, long bytesSoFar, ReadAnswer result) {
    HostedTopic topic = asked.hosted(hosted);
    if (!mayRead(asked, topic)) {
      result.refuse(Errors.TOPIC_AUTHORIZATION_FAILED);
      return;
    }
    Partition partition = topic == null ? null : topic.partition(asked.index());
    if (partition == null) {
      String name = asked.topic();
      result.refuse(
          name != null
              ? topics.absent(name, asked.index())
              : topics.absent(asked.topicId(), asked.index()));
      return;
    }
    ask.currentLeaderEpoch = asked.currentLeaderEpoch;
    ask.fetchOffset = asked.fetchOffset;
    ask.sentOffset = pipelined ? asked.sentOffset : -1;
    ask.followerLogStart = ImpairedFetch.logStartOffset(asked.logStartOffset);
    ask.followerImpaired = request.fromFollower() && ImpairedFetch.isMarked(asked.logStartOffset);
    ask.followerPaused = ask.followerImpaired && asked.maxBytes == ImpairedFetch.PAUSED_BYTES;
    ask.lastFetchedEpoch = asked.lastFetchedEpoch;
    ask.maxBytes = (int) Math.max(0, Math.min(asked.maxBytes, request.maxBytes - bytesSoFar));
    ask.minOneBatch = bytesSoFar == 0;
    int preferred = preferredReplica(partition, asked);
    ask.offsetsOnly = preferred >= 0;
    partition.read(ask, result);
    if (preferred >= 0 && result.error() == Errors.NONE) {
      result.preferReplica(preferred);
    }
  }

  /// Asked at each look: rights may end while a fetch is parked.
  private boolean mayRead(FetchPartition asked, @Nullable HostedTopic topic) {
    if (request.fromFollower()) {
      return mayFollow;
    }
    if (topic != null) {
      return ConnectionData.of(connection).readable().allows(authorization, caller, topic.name());
    }
    // An id that does not exist belongs to nobody.
    String name = topics.nameOf(asked);
    return name == null
        || authorization.allows(caller, AclOperation.READ, ResourceType.TOPIC, name);
  }

  /// The replica that a consumer had better read from; -1 for the one here.
  private int preferredReplica(Partition partition, FetchPartition asked) {
    ReplicaChoice choice = topics.replicaChoice();
    if (choice == null || request.fromFollower() || request.version < FIRST_FROM_FOLLOWERS) {
      return -1;
    }
    return choice.preferred(partition, asked.fetchOffset, request.rackId, caller);
  }

  private void park() {
    Watch parked = new Watch();
    watch = parked;
    watchAll(parked);
    waitFor(tellSoon ? Math.min(request.maxWaitMs, WATERMARK_LINGER_MS) : patienceMs());
  }

  private void watchAll(Watch parked) {
    FetchSession sparse = session;
    TopicTable hosted = topics.hosted();
    for (int i = 0; i < results.length; i++) {
      results[i].release();
      Partition partition = partition(partitions.get(i), hosted);
      if (partition != null && (sparse == null || !sparse.isSettled(partitions.get(i)))) {
        parked.partitions.add(partition);
        partition.watch(parked, results[i].progress());
      }
    }
    if (sparse != null) {
      sparse.park(parked);
    }
  }

  private void unwatchAll(Watch parked) {
    for (Partition partition : parked.partitions) {
      partition.unwatch(parked);
    }
    parked.partitions.clear();
    FetchSession sparse = session;
    if (sparse != null) {
      sparse.unpark(parked);
    }
  }

  private void waitFor(int ms) {
    Timer before = timeout;
    if (before != null) {
      before.cancel();
    }
    timeout =
        connection
            .loop()
            .schedule(ms * 1_000_000L, () -> connection.context().step(this::onTimeout));
  }

  private static @Nullable Partition partition(FetchPartition asked, TopicTable hosted) {
    HostedTopic topic = asked.hosted(hosted);
    return topic == null ? null : topic.partition(asked.index());
  }

  private void unpark() {
    Watch parked = watch;
    if (parked == null) {
      return;
    }
    watch = null;
    unwatchAll(parked);
    Timer timer = timeout;
    if (timer != null) {
      timer.cancel();
    }
  }

  /// What partitions signal while the fetch is parked.
  private final class Watch extends ProgressWatcher {

    /// What it watches beside the session.
    final List<Partition> partitions = new ArrayList<>();

    Watch() {
      super(connection.context().mailbox());
    }

    @Override
    protected void onProgress() {
      if (watch != this) {
        return;
      }
      boolean told = tellSoon;
      if (lookAgain()) {
        unpark();
        answer();
        return;
      }
      if (session != null) {
        // Others are due now than when it parked.
        unwatchAll(this);
        watchAll(this);
      }
      if (tellSoon && !told) {
        waitFor(Math.min(request.maxWaitMs, WATERMARK_LINGER_MS));
      }
    }
  }

  /// A follower that asks again does not want to wait for this any longer: one of its partitions
  /// has come to be urgent. Consumers wait in order, as with Kafka.
  @Override
  protected void onSuccessor() {
    if (request.fromFollower() || pipelined) {
      onTimeout();
    }
  }

  private void onTimeout() {
    if (watch != null) {
      lookAgain();
      unpark();
      answer();
    }
  }

  private void answer() {
    answered = true;
    for (int i = 0; pipelined && i < results.length; i++) {
      if (results[i].bytes() > 0) {
        partitions.get(i).sentOffset = results[i].nextOffset();
      }
    }
    if (request.fromFollower()) {
      settleWatermarks();
    }
    connection.responses().ready(this);
  }

  /// Spares the next fetch a read of each partition for which this response has only a high
  /// watermark. A consumer's response may still be withheld, so this is for followers only.
  private void settleWatermarks() {
    TopicTable hosted = topics.hosted();
    for (int i = 0; i < results.length; i++) {
      if (results[i].atEnd() && partitions.get(i).isNews(results[i], Errors.NONE)) {
        markCaughtUp(partitions.get(i), hosted, results[i]);
      }
    }
  }

  @Override
  protected void discard() {
    if (!answered) {
      unpark();
    }
    releaseAll();
  }

  private void releaseAll() {
    for (ReadAnswer result : results) {
      result.release();
    }
  }

  @Override
  protected long fetchedBytes() {
    long bytes = 0;
    if (!isExempt()) {
      for (ReadAnswer result : results) {
        bytes += result.bytes();
      }
    }
    return bytes;
  }

  /// The epoch of the client's session goes on; its partitions count as not sent. Who is refused
  /// its first fetch begins without a session, as Kafka's clients expect.
  @Override
  protected void withhold() {
    for (int i = 0; pipelined && i < results.length; i++) {
      if (results[i].bytes() > 0) {
        FetchPartition unsent = partitions.get(i);
        unsent.sentOffset = Math.min(unsent.sentOffset, results[i].readOffset());
      }
    }
    releaseAll();
    partitions = List.of();
    results = answers(0);
    context = sessions.withhold(context);
  }

  @Override
  protected boolean isExempt() {
    return request.fromFollower();
  }

  @Override
  protected short countedAs() {
    return request.fromFollower() ? LoopTraffic.FOLLOWER_FETCH : super.countedAs();
  }

  /// Counts what the answer tells: errors, and now and then how old the records are.
  private void count(ReadAnswer result) {
    LoopTraffic traffic = connection.context().traffic();
    if (result.error() != Errors.NONE) {
      traffic.onError(countedAs(), result.error());
    }
    FileSlice records = result.slice();
    if (records != null && !request.fromFollower()) {
      connection.context().noteDelivery(records);
    }
  }

  @Override
  protected void encode(Connection out, int throttleMs) {
    boolean[] named = new boolean[results.length];
    FetchSession fetching = context.session();
    for (int i = 0; i < results.length; i++) {
      Errors error = error(results[i]);
      named[i] = !context.incremental() || partitions.get(i).isNews(results[i], error);
      if (named[i]) {
        partitions.get(i).told(results[i], error);
        count(results[i]);
        results[i].throttle().record(results[i].bytes());
        if (fetching != null && results[i].bytes() > 0) {
          fetching.rotate(partitions.get(i));
        }
      } else {
        results[i].release();
      }
    }
    LeaderHints hints =
        new LeaderHints(topics.image(), topics.hosted(), connection.listener().name());
    new FetchEncoder(request, partitions, results, named, hints)
        .encode(out, correlationId, throttleMs, context, pipelined ? heldMicros() : -1);
  }

  private int heldMicros() {
    return Math.clamp((sessions.clock().nanos() - receivedNanos) / 1_000, 0, Integer.MAX_VALUE);
  }

  private Errors error(ReadAnswer result) {
    return error(result, request.version);
  }

  /// Clients of versions up to 5 do not know KAFKA_STORAGE_ERROR.
  static Errors error(ReadAnswer result, short version) {
    return version <= 5 && result.error() == Errors.KAFKA_STORAGE_ERROR
        ? Errors.NOT_LEADER_OR_FOLLOWER
        : result.error();
  }
}
