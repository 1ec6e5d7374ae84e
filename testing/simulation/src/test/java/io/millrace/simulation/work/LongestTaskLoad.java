package io.millrace.simulation.work;

import io.millrace.admin.api.Operation;
import io.millrace.management.metrics.NodeMetrics;
import io.millrace.runtime.metrics.Exposition;
import io.millrace.runtime.metrics.MetricSource;
import io.millrace.runtime.metrics.Names;
import io.millrace.simulation.ManagementTest;
import io.millrace.simulation.cluster.SimulatedCluster;
import java.io.StringWriter;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/// The longest task on any connection loop while a [LargeNode] serves each API that its listeners
/// advertise, each registered operation, a scrape of all metric sources, and its timers.
final class LongestTaskLoad {
  /// Requests for 200 or 600 partitions are just small enough to be decoded on the loop.
  private static final List<Integer> WIDTHS =
      List.of(WideRequest.UNFILTERED, 1, 200, 600, LargeNode.PARTITIONS);

  private static final Set<ApiKeys> CHANGE_ALL_PARTITIONS =
      Set.of(
          ApiKeys.PRODUCE,
          ApiKeys.WRITE_TXN_MARKERS,
          ApiKeys.DELETE_RECORDS,
          ApiKeys.DELETE_TOPICS);

  private final LargeNode node;
  private final MeteredCluster cluster;
  private final int nodes;

  private LongestTaskLoad(int nodes) {
    this.nodes = nodes;
    this.node = new LargeNode(nodes);
    this.cluster = node.cluster;
  }

  /// @param arguments the number of nodes, and how long the timers run
  static void run(List<String> arguments) {
    var load = new LongestTaskLoad(Integer.parseInt(arguments.getFirst()));
    load.measureScrape();
    load.measureOperations();
    measure(
        "timers",
        () -> PeriodicTasks.runAll(load.cluster, Duration.parse(arguments.getLast()).toNanos()));
    load.measureApis("broker", SimulatedCluster.BROKER_PORT);
    load.measureApis("controller", SimulatedCluster.CONTROLLER_PORT);
  }

  private void measureScrape() {
    node.commit("without-members", 1);
    cluster.drain();
    var metrics =
        new NodeMetrics(
            cluster.machine(1), cluster.node(1).requestPath(), cluster.node(1).metrics());
    var collected = new AtomicReference<MetricSource>();
    measure("scrape", () -> collected.set(cluster.await(metrics.collect())));
    var text = new StringWriter();
    collected.get().write(new Exposition(Names.STRIMZI, text));
    for (String expected :
        List.of(
            "kafka_consumergroup_lag{consumergroup=\"" + LargeNode.GROUP,
            "kafka_consumergroup_lag{consumergroup=\"without-members",
            "groupmetadatamanager_numgroups " + (LargeNode.GROUPS + 2),
            "millrace_lag_complete 0")) {
      if (text.getBuffer().indexOf(expected) < 0) {
        throw new AssertionError("the scrape lacks " + expected);
      }
    }
  }

  /// Through the last broker, so that the large reports cross the network. Changes are planned.
  private void measureOperations() {
    Client client = cluster.connect(nodes).lenient();
    for (Operation<?, ?> operation : cluster.node(nodes).operations().registry().operations()) {
      var resource =
          new DescribeConfigsResource()
              .setResourceType(ConfigResource.Type.TOPIC.id())
              .setResourceName(
                  operation.path()
                      + "?"
                      + ManagementTest.PARAMETERS.getOrDefault(operation.name(), ""));
      var request = new DescribeConfigsRequestData().setResources(List.of(resource));
      measure(
          "operation." + operation.name().replace('/', '.'),
          () -> cluster.call(client, request, ApiMessage.class));
    }
  }

  private void measureApis(String listener, int port) {
    var versions =
        new ApiVersionsRequestData().setClientSoftwareName("test").setClientSoftwareVersion("1");
    cluster.call(connect(port), versions, ApiVersionsResponseData.class).apiKeys().stream()
        .map(it -> ApiKeys.forId(it.apiKey()))
        .sorted(
            Comparator.comparing((ApiKeys api) -> api.name().contains("DELETE"))
                .thenComparing(api -> api == ApiKeys.DELETE_TOPICS))
        .forEach(api ->
            measure(
                listener + "." + api.name,
                () -> {
                  call(api, port);
                  cluster.runFor(settleNanos(api));
                }));
  }

  private void call(ApiKeys api, int port) {
    if (api == ApiKeys.PRODUCE) {
      new Producer(cluster, 1_000_000).send(connect(port), node.orders);
      cluster.drain();
      return;
    }
    WIDTHS.stream()
        .map(width -> new WideRequest(api, node.orders.getFirst(), width).build())
        .distinct()
        .forEach(request -> cluster.call(connect(port), request, ApiMessage.class));
  }

  /// The replication that follows a write to all partitions counts for its API.
  private static long settleNanos(ApiKeys api) {
    return CHANGE_ALL_PARTITIONS.contains(api) ? 2_000 * MeteredCluster.MILLISECOND : 0;
  }

  private Client connect(int port) {
    return cluster.connect(1, port, "client").lenient();
  }

  private static void measure(String name, Runnable work) {
    Map<String, long[]> task = Meter.longestTask(work);
    System.out.println(name + "=" + Meter.total(task));
    if (CountingJvm.BY_SITE) {
      task.entrySet().stream()
          .sorted(Comparator.comparingLong(it -> -it.getValue()[0]))
          .limit(5)
          .forEach(it -> System.out.println("# " + it.getValue()[0] + " " + it.getKey()));
    }
  }
}
