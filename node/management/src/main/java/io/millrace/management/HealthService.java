package io.millrace.management;

import io.millrace.admin.api.Operation;
import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.health.Diagnosis;
import io.millrace.admin.health.FeatureCheck;
import io.millrace.admin.health.HealthReport;
import io.millrace.admin.health.HealthSnapshot;
import io.millrace.admin.health.ImageFacts;
import io.millrace.admin.health.Observation;
import io.millrace.admin.health.ObserverControllers;
import io.millrace.admin.health.Problem;
import io.millrace.admin.health.QuorumStatus;
import io.millrace.admin.health.StoredRecords;
import io.millrace.admin.health.VoterRacks;
import io.millrace.admin.report.BrokerReports;
import io.millrace.admin.text.Redaction;
import io.millrace.config.ConfigView;
import io.millrace.config.ConsoleSettings;
import io.millrace.config.builtin.Features;
import io.millrace.management.hot.TrafficOperations;
import io.millrace.management.hot.advice.HotHealth;
import io.millrace.management.hot.advice.HotReport;
import io.millrace.metadata.config.Rack;
import io.millrace.metadata.config.RegionSettings;
import io.millrace.security.Caller;
import io.millrace.spi.management.Deadlines;
import io.millrace.spi.management.OperationContext;
import io.millrace.spi.management.OperationDispatcher;
import io.millrace.spi.management.OperationRegistry;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.image.MetadataImage;

/// Collects a [HealthSnapshot] on a broker, and serves `health`. The console caches the inputs
/// separately and then calls [#diagnose]. Thread-safe.
public record HealthService(
    OperationDispatcher dispatcher,
    QuorumProbe quorum,
    DirectoryProbe disks,
    ConfigView configs,
    Supplier<MetadataImage> image) {

  private static final int TIMEOUT_MS = 4_000;

  /// The parts of a snapshot that take requests to other nodes.
  public record Inputs(
      QuorumStatus quorum,
      Map<Integer, Map<String, LogDirDescription>> directories,
      Observation<StoredRecords> stored,
      Observation<List<Problem>> hotPartitions,
      Map<String, Observation<FeatureCheck.Result>> features) {}

  public void register(OperationRegistry registry) {
    registry.read(
        VoterRacks.OPERATION,
        (context, _) -> quorum.status(context.caller()).thenApply(QuorumStatus::racks));
    registry.read(
        ObserverControllers.OPERATION,
        (context, _) -> quorum.status(context.caller()).thenApply(QuorumStatus::observers));
    registry.read(
        HealthReport.OPERATION,
        (context, _) ->
            collect(context.caller())
                .thenApplyAsync(inputs -> report(inputs, context), dispatcher.loop()));
  }

  /// A monitoring user with too few ACLs must not take a partial result for the whole.
  private HealthReport report(Inputs inputs, OperationContext context) {
    Diagnosis diagnosis =
        diagnose(inputs, context::seesTopic)
            .withProblems(problem ->
                problem.isVisible((type, name) -> context.may(AclOperation.DESCRIBE, type, name)));
    boolean seesAll =
        image.get().topics().topicsByName().keySet().stream().allMatch(context::seesTopic);
    return HealthReport.of(seesAll ? diagnosis : diagnosis.withSkipped(Diagnosis.HIDDEN_TOPICS));
  }

  private CompletionStage<Inputs> collect(Caller caller) {
    var status = quorum.status(caller);
    var directories = disks.directories(caller);
    var stored = stored(caller.node());
    var hot = hotPartitions(caller.node());
    var features = features(caller.node(), false);
    return CompletableFuture.allOf(status, directories, stored, hot, features)
        .thenApply(_ ->
            new Inputs(
                status.resultNow(),
                directories.resultNow(),
                stored.resultNow(),
                hot.resultNow(),
                features.resultNow()));
  }

  public CompletableFuture<Observation<StoredRecords>> stored(Caller caller) {
    var tiered = dispatcher.read(caller, BrokerReports.TIERED, new NoParameters());
    var corrupt = dispatcher.read(caller, BrokerReports.CORRUPT, new NoParameters());
    var missing = dispatcher.read(caller, BrokerReports.MISSING_LOGS, new NoParameters());
    return observe(StoredRecords.of(tiered, corrupt, missing));
  }

  /// Without keys, since health does not require READ on topics.
  public CompletableFuture<Observation<List<Problem>>> hotPartitions(Caller caller) {
    return observe(
        dispatcher
            .read(caller, TrafficOperations.HOT, new NoParameters())
            .thenApply(hot ->
                HotHealth.problemsWithoutKeys(hot.topics().stream().map(HotReport::new).toList())));
  }

  /// Runs every [FeatureCheck] for the console's pages, to which masks apply.
  public CompletableFuture<Map<String, Observation<FeatureCheck.Result>>> features(Caller caller) {
    return features(
        caller,
        !ConsoleSettings.text(configs.node().properties(), ConsoleSettings.MASKS).isEmpty());
  }

  private CompletableFuture<Map<String, Observation<FeatureCheck.Result>>> features(
      Caller caller, boolean masks) {
    var reader =
        new FeatureCheck.Reader() {
          @Override
          public <Q, R> CompletionStage<R> read(Operation<Q, R> operation, Q request) {
            return dispatcher.read(caller, operation, request);
          }
        };
    var checks = Features.healthChecks();
    var pending =
        FeatureCheck.collect(
            checks, check -> observe((masks ? check.masked() : check).run(reader)));
    return CompletableFuture.allOf(pending.values().toArray(CompletableFuture<?>[]::new))
        .thenApply(_ ->
            FeatureCheck.collect(
                checks, check -> Objects.requireNonNull(pending.get(check.name())).resultNow()));
  }

  private <T> CompletableFuture<Observation<T>> observe(CompletionStage<T> input) {
    return Deadlines.run(dispatcher.loop(), TIMEOUT_MS, () -> input)
        .handle((value, failure) ->
            failure == null
                ? Observation.of(value)
                : Observation.unknown(String.valueOf(failure.getMessage())));
  }

  /// @param topics those that the user may describe
  public Diagnosis diagnose(Inputs inputs, Predicate<String> topics) {
    MetadataImage now = image.get();
    String listener = configs.node().listeners().interBroker().value();
    boolean spansRegions =
        Rack.spanRegions(
            now.cluster().brokers().values().stream().flatMap(it -> it.rack().stream()).toList());
    Map<String, ?> defaults = configs.current().values().originals();
    Function<String, Integer> minRacks =
        topic -> RegionSettings.ofTopic(now.configs(), topic, defaults).minInSyncRacks();
    var facts =
        ImageFacts.of(
            now.cluster(),
            now.topics(),
            listener,
            inputs.directories,
            topics,
            topic -> spansRegions || minRacks.apply(topic) > 1);
    Map<String, Integer> minInSync = new TreeMap<>();
    facts.topics().keySet().forEach(topic -> minInSync.put(topic, minInSync(now, topic)));
    Map<String, String> leaderRegions = new TreeMap<>();
    for (String topic : facts.topics().keySet()) {
      if (RegionSettings.ofTopic(now.configs(), topic, defaults).preferredLeaderRegion()
          instanceof String region) {
        leaderRegions.put(topic, region);
      }
    }
    Predicate<Problem> visible =
        problem -> problem.partitions().stream().map(TopicPartition::topic).allMatch(topics);
    var features = new LinkedHashMap<>(inputs.features);
    UnaryOperator<String> redact =
        text ->
            Redaction.apply(
                text, name -> now.topics().getTopic(name) != null && !topics.test(name));
    features.replaceAll((_, result) ->
        result instanceof Observation.Unknown<?>(String reason)
            ? Observation.unknown(redact.apply(reason))
            : result.map(it -> it.restrictedTo(visible, redact)));
    return Diagnosis.of(
        new HealthSnapshot(
            facts,
            inputs.quorum,
            minInSync,
            minInSync.keySet().stream().collect(Collectors.toMap(topic -> topic, minRacks)),
            leaderRegions,
            spansRegions,
            inputs.stored.map(stored -> stored.restrictedTo(topics)),
            inputs.hotPartitions.map(hot -> hot.stream().filter(visible).toList()),
            features));
  }

  private int minInSync(MetadataImage now, String topic) {
    String key = TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG;
    String override =
        now.configs()
            .configProperties(new ConfigResource(ConfigResource.Type.TOPIC, topic))
            .getProperty(key);
    return override == null
        ? configs.current().values().getInt(key)
        : Integer.parseInt(override.trim());
  }
}
