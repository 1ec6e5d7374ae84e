package io.millrace.trash.feature;

import io.millrace.admin.trash.TrashOperations;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.metadata.table.TableRegistry;
import io.millrace.network.request.connection.ApiTable;
import io.millrace.network.request.message.Interceptor;
import io.millrace.runtime.PeriodicTask;
import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSource;
import io.millrace.spi.BrokerContext;
import io.millrace.spi.Feature;
import io.millrace.spi.FeatureInstance;
import io.millrace.spi.MetadataRows;
import io.millrace.spi.management.OperationContext;
import io.millrace.spi.management.OperationRegistry;
import io.millrace.trash.Trash;
import io.millrace.trash.TrashItem;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.loader.LoaderManifest;
import org.apache.kafka.metadata.BrokerRegistration;

/// The trash. It must receive images before tiered storage, which asks it about deleted topics.
public final class TrashFeature implements Feature {
  private static final String RETENTION_MS = "trash.retention.ms";
  private static final long DAY_MS = 86_400_000;
  private static final long TICK_MS = 1_000;

  @Override
  public ConfigDef settings() {
    return new ConfigDef()
        .define(
            RETENTION_MS,
            ConfigDef.Type.LONG,
            DAY_MS,
            ConfigDef.Range.between(0, 365 * DAY_MS),
            ConfigDef.Importance.MEDIUM,
            "How long removed records and offsets can be restored. 0 disables the trash.");
  }

  @Override
  public FeatureInstance create(BrokerContext broker) {
    return new Running(
        broker,
        (Long) Objects.requireNonNull(settings().parse(broker.properties()).get(RETENTION_MS)));
  }

  private static final class Running implements FeatureInstance {
    private final BrokerContext broker;
    private final long retentionMs;
    private final Trash trash;
    private final TopicHistory history;
    private final OffsetTrash offsets;
    private final TrashCalls calls;
    private final MetadataRows rows;
    private final CleanElections cleanElections = new CleanElections();

    /// The directories whose maintenance is under way.
    private final Set<LogDirectory> busy = ConcurrentHashMap.newKeySet();

    private final PeriodicTask ticks = new PeriodicTask(TICK_MS, this::tick);
    private volatile boolean stopped;

    Running(BrokerContext broker, long retentionMs) {
      this.broker = broker;
      this.retentionMs = retentionMs;
      this.trash =
          broker.partitions().directories().installTrash(host -> new Trash(broker.world(), host));
      this.history = new TopicHistory(broker, retentionMs);
      this.offsets = new OffsetTrash(broker);
      this.rows = new MetadataRows(broker.quorum().controllerChannel(), broker.dutyLoop());
      this.calls = new TrashCalls(broker, new LocalTrash(broker, history, offsets), rows, history);
      trash.configure(history);
      if (retentionMs > 0) {
        broker
            .transactions()
            .protect(new InterruptedTransactions(broker.quorum()::image, history::effectOf, rows));
        broker
            .groups()
            .beforeOffsetsDeleted((id, all) ->
                saveOffsets(id, all.stream().map(it -> SavedOffsets.Offset.of(it, id))));
        broker
            .shares()
            .beforeStateDeleted(
                (id, all) -> saveOffsets(id, all.stream().map(SavedOffsets.Offset::of)));
      }
    }

    private CompletableFuture<Void> saveOffsets(Uuid topicId, Stream<SavedOffsets.Offset> deleted) {
      return offsets.save(
          SavedOffsets.Cause.TOPIC_DELETION,
          SavedOffsets.Origin.OPERATOR,
          topicId.toString(),
          history.keepsDeleted(topicId) ? deleted.toList() : List.of());
    }

    @Override
    public void registerHandlers(ApiTable.Builder apis) {
      if (retentionMs > 0) {
        apis.intercept(Interceptor.OFFSET_TRASH, new OffsetRecorder(broker, offsets)::around);
      }
    }

    @Override
    public void registerOperations(OperationRegistry registry) {
      Set<String> running = ConcurrentHashMap.newKeySet();
      calls.register(registry);
      registry.read(
          TrashOperations.LIST,
          (context, _) -> calls.survey(null).thenApply(survey -> listing(context, survey)));
      registry.change(
          TrashOperations.RESTORE,
          new RestoreHandler(
              broker,
              calls,
              rows,
              new ShareStartRestore(broker.dutyLoop(), calls, offsets),
              running));
      registry.change(
          TrashOperations.PURGE,
          new PurgeHandler(calls, history, rows, broker.world().clock(), running));
    }

    private TrashOperations.Listing listing(OperationContext context, Survey survey) {
      List<TrashOperations.Eviction> evictions = new ArrayList<>();
      survey
          .reports()
          .brokers()
          .forEach((id, report) ->
              report.evictions().stream()
                  .filter(it -> context.seesTopic(it.partition().topic()))
                  .forEach(it ->
                      evictions.add(
                          new TrashOperations.Eviction(id, it.partition(), it.timeMs()))));
      List<Survey.Found> entries = survey.visibleTo(context);
      return new TrashOperations.Listing(
          entries.stream().map(Survey.Found::entry).toList(),
          evictions,
          survey.reports().mapReasons(context::redact).unavailable(),
          survey.onlyCopies(entries, this::isCordoned));
    }

    private boolean isCordoned(int id) {
      return broker.quorum().image().cluster().broker(id) instanceof BrokerRegistration registered
          && !registered.hasUncordonedDirs();
    }

    @Override
    public List<MetricSource> metrics() {
      return List.of(out -> {
        out.single(
            "millrace_trash_bytes",
            MetricSink.Kind.GAUGE,
            "Bytes of segments in this broker's trash.",
            trash.items(_ -> true).stream().mapToLong(TrashItem::bytes).sum());
        out.single(
            "millrace_trash_evictions_total",
            MetricSink.Kind.COUNTER,
            "Items that left the trash early, because a disk was nearly full.",
            trash.evictionCount());
      });
    }

    @Override
    public void onImage(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
      boolean first = history.image().isEmpty();
      recordMissedTrims(history.onImage(delta, image));
      // A restart detects a change or a deletion only if the file has the state before it.
      history.file.flush();
      applyErasures(delta);
      if (TableRegistry.PURGED_OFFSETS.isChanged(delta)) {
        offsets.purge(OffsetCopies.purged(image));
      }
      if (delta.topicsDelta() != null || delta.clusterDelta() != null) {
        offsets.copies.onImage(image);
      }
      if (delta.topicsDelta() != null) {
        UncleanElections.record(broker.nodeId(), rows, delta.topicsDelta(), image);
        cleanElections.record(broker.nodeId(), rows, delta.topicsDelta(), image);
      }
      // Only now have staged logs had their chance to be adopted.
      if (first) {
        ticks.start(broker.dutyLoop());
      }
    }

    /// A replica that has not seen the final trims would keep their records when it follows them.
    private void recordMissedTrims(List<TopicImage> enabled) {
      var _ =
          rows.write(
              enabled.stream()
                  .flatMap(topic ->
                      history
                          .missed
                          .record(
                              MissedErasures.outOfSync(topic),
                              topic.id(),
                              new MissedErasures.Erasure(-1, history.cleanup(topic.id())))
                          .stream())
                  .toList());
    }

    private void applyErasures(MetadataDelta delta) {
      if (TableRegistry.DELETED_TOPICS.isChanged(delta)
          || TableRegistry.MISSED_ERASURES.isChanged(delta)) {
        trash.onErasure();
      }
      if (delta.topicsDelta() != null) {
        for (Uuid id : new TreeSet<>(delta.topicsDelta().deletedTopicIds())) {
          if (!history.keepsDeleted(id)
              && delta.image().topics().getTopic(id) instanceof TopicImage topic) {
            trash.eraseRemains(topic.name());
          }
        }
      }
    }

    private void tick() {
      if (stopped) {
        ticks.stop();
        return;
      }
      long oldestMs = broker.world().clock().finalExpiryMs() - retentionMs;
      history.expireBefore(oldestMs);
      offsets.expireBefore(oldestMs);
      history.file.flush();
      offsets.file.flush();
      offsets.copies.flush();
      history.remote.flush(rows, calls);
      var _ =
          rows.write(history.missed.tick(trash, broker.partitions().directories().directories()));
      for (LogDirectory directory : broker.partitions().directories().directories()) {
        if (directory.isOnline() && !trash.isIdle() && busy.add(directory)) {
          broker
              .partitions()
              .directories()
              .workers(directory)
              .execute(() -> {
                trash.maintain(directory, () -> stopped);
                busy.remove(directory);
              });
        }
      }
    }

    @Override
    public void stop() {
      stopped = true;
      calls.close();
      history.file.close();
      offsets.file.close();
      offsets.copies.close();
    }
  }
}
