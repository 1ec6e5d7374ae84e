package io.millrace.acceptance.monitoring;

import static io.millrace.acceptance.harness.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Software;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.management.Attribute;
import javax.management.JMException;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanInfo;
import javax.management.MBeanServerConnection;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Compares the MBeans of Kafka and Millrace after the same load, as the Prometheus JMX exporter
/// and a remote client see them.
@OnlyMillrace
class JmxTest {
  @AutoClose private static final NodeProcess KAFKA = NodeProcess.single(1);
  @AutoClose private static final NodeProcess MILLRACE = NodeProcess.single(1);

  private static JMXConnector kafkaJmx;
  private static JMXConnector millraceJmx;

  /// MBeans that depend on a broker's internal requests and on retries, or belong to another test.
  private static final Pattern INCIDENTAL =
      Pattern.compile(
          "topic=(?!measured)|client-id=(?!measured)|type=kafka-metrics-count"
              + "|name=(RequestsPerSec|ErrorsPerSec|RequestBytes), ?request=(?!Produce\\b)"
              + "|error=(?!NONE|MESSAGE_TOO_LARGE)|name=Failed\\w+, ?topic");

  /// The instances and attributes that `docs/reference/jmx.md` excepts.
  private static final Pattern ONLY_KAFKA =
      Pattern.compile(
          "name=RequestBytes|, processor=|delayedOperation=(?!Produce>|Fetch>)"
              + "|request=(AddPartitionsToTxnVerification|ListClientMetricsResources)>");

  @BeforeAll
  static void runTheLoad() throws IOException {
    Jmx.start(KAFKA, Software.KAFKA);
    Jmx.start(MILLRACE, Software.MILLRACE);
    Jmx.runLoad(MILLRACE);
    Jmx.runLoad(KAFKA);
    kafkaJmx = Jmx.connect(KAFKA);
    millraceJmx = Jmx.connect(MILLRACE);
  }

  @AfterAll
  static void disconnect() throws IOException {
    kafkaJmx.close();
    millraceJmx.close();
  }

  @Test
  void theExporterFindsKafkasNames() {
    Await.untilAsserted(
        "the names are equal",
        () -> {
          Set<String> ours = comparable(Jmx.scrape(MILLRACE).keySet());
          Set<String> kafkas = comparable(Jmx.scrape(KAFKA).keySet());
          assertThat(ours).hasSizeGreaterThan(5_000);
          assertThat(without(ours, kafkas)).as("unknown to Kafka").isEmpty();

          // ReferenceTest checks which kinds exist. Of those, no instance or attribute may be
          // missing.
          Set<String> kinds = ours.stream().map(JmxTest::kind).collect(Collectors.toSet());
          assertThat(without(kafkas, ours))
              .filteredOn(name -> name.contains(", name=") && kinds.contains(kind(name)))
              .filteredOn(ONLY_KAFKA.asPredicate().negate())
              .isEmpty();
        });
  }

  @Test
  void theReferenceListsEachFamilyOfKafka() throws Exception {
    List<ObjectName> listed = new ArrayList<>();
    for (String row : Files.readAllLines(Path.of("../../docs/reference/jmx.md"))) {
      if (row.matches("\\| `[^`]+:type=.*")) {
        String[] cells = row.split("\\|", -1);
        for (String type : codeSpans(cells[1])) {
          listed.add(new ObjectName(type));
          for (String name : codeSpans(cells[2])) {
            listed.add(new ObjectName(type + ",name=" + name));
          }
        }
      }
    }
    Set<ObjectName> families = new TreeSet<>();
    for (ObjectName bean :
        kafkaJmx.getMBeanServerConnection().queryNames(new ObjectName("*kafka*:*"), null)) {
      String type = bean.getDomain() + ":type=" + bean.getKeyProperty("type");
      String name = bean.getKeyProperty("name");
      families.add(new ObjectName(name == null ? type : type + ",name=" + name));
    }

    assertThat(families)
        .hasSizeGreaterThan(150)
        .filteredOn(family -> listed.stream().noneMatch(pattern -> pattern.apply(family)))
        .as("neither served nor in queried-mbeans.txt")
        .isEmpty();
  }

  private static List<String> codeSpans(String markdown) {
    return Pattern.compile("`([^`]+)`").matcher(markdown).results().map(it -> it.group(1)).toList();
  }

  @Test
  void countsAreEqualAndTimesPlausible() {
    String topic = "kafka.server<type=BrokerTopicMetrics, name=%s, topic=measured>";
    String partition = ", topic=measured, partition=0>Value";
    String produce = "kafka.network<type=RequestMetrics, name=%s, request=Produce>";
    List<String> positive =
        List.of(
            topic.formatted("MessagesInPerSec") + "Count",
            topic.formatted("BytesRejectedPerSec") + "Count",
            topic.formatted("BytesInPerSec") + "Count",
            "kafka.log<type=Log, name=LogEndOffset" + partition,
            "kafka.log<type=Log, name=Size" + partition,
            "kafka.log<type=Log, name=NumLogSegments" + partition,
            "kafka.log<type=Log, name=RetentionSizeInPercent" + partition,
            "kafka.cluster<type=Partition, name=LastStableOffsetLag" + partition,
            "kafka.cluster<type=Partition, name=InSyncReplicasCount" + partition,
            "kafka.controller<type=KafkaController, name=ActiveControllerCount>Value",
            "kafka.controller<type=KafkaController, name=ActiveBrokerCount>Value",
            "kafka.coordinator.group<type=GroupMetadataManager, name=NumOffsets>Value",
            "kafka.server<type=KafkaServer, name=BrokerState>Value",
            "kafka.server<type=ReplicaManager, name=PartitionsWithLateTransactionsCount>Value",
            "kafka.server<type=MetadataLoader, name=CurrentMetadataVersion>Value",
            "kafka.server<type=raft-metrics>current-leader");
    List<String> zero =
        List.of(
            "kafka.controller<type=KafkaController, name=OfflinePartitionsCount>Value",
            "kafka.controller<type=ControllerStats, name=UncleanLeaderElectionsPerSec>Count",
            "kafka.log<type=LogManager, name=OfflineLogDirectoryCount>Value",
            "kafka.server<type=ReplicaManager, name=UnderReplicatedPartitions>Value",
            "kafka.server<type=ReplicaManager, name=UnderMinIsrPartitionCount>Value",
            "kafka.server<type=ReplicaManager, name=ReassigningPartitions>Value");
    Map<String, Double> upperBounds =
        Map.of(
            topic.formatted("MessagesInPerSec") + "OneMinuteRate",
            1e4,
            topic.formatted("BytesOutPerSec") + "MeanRate",
            1e8,
            produce.formatted("TotalTimeMs") + "Mean",
            60e3,
            produce.formatted("TotalTimeMs") + "999thPercentile",
            60e3,
            produce.formatted("RequestBytes") + "Mean",
            1e4,
            "kafka.network<type=SocketServer, name=NetworkProcessorAvgIdlePercent>Value",
            1.0,
            "kafka.server<type=KafkaRequestHandlerPool, name=RequestHandlerAvgIdlePercent>MeanRate",
            2.1,
            "kafka.server<type=socket-server-metrics, listener=SASL, networkProcessor=>"
                + "failed-authentication-total",
            1e3);
    Await.untilAsserted(
        "the values agree",
        () -> {
          Map<String, Double> kafkas = Jmx.scrape(KAFKA);
          Map<String, Double> ours = Jmx.scrape(MILLRACE);
          positive.forEach(
              name -> assertThat(ours.get(name)).as(name).isPositive().isEqualTo(kafkas.get(name)));
          for (Map<String, Double> values : List.of(kafkas, ours)) {
            zero.forEach(name -> assertThat(values.get(name)).as(name).isZero());
            upperBounds.forEach((name, bound) ->
                assertThat(values.get(name)).as(name).isPositive().isLessThanOrEqualTo(bound));
          }
        });
  }

  @Test
  void classesAndTypesAreKafkas() throws Exception {
    MBeanServerConnection ours = millraceJmx.getMBeanServerConnection();
    MBeanServerConnection kafkas = kafkaJmx.getMBeanServerConnection();
    Await.untilAsserted(
        "the types are equal",
        () -> {
          Map<String, String> found = new TreeMap<>();
          Map<String, String> expected = new TreeMap<>();
          for (ObjectName name : ours.queryNames(new ObjectName("kafka.*:*"), null)) {
            String text = name.toString();
            if (!INCIDENTAL.matcher(text).find()
                && !text.matches(".*(request=(?!Produce)|logDirectory|listener=SASL).*")) {
              found.putAll(types(ours, name));
              expected.putAll(types(kafkas, name));
            }
          }
          assertThat(found).hasSizeGreaterThan(300);
          assertThat(expected).containsAllEntriesOf(found);
        });
  }

  @Test
  void theMBeansOfATopicComeAndGo() throws Exception {
    MBeanServerConnection server = millraceJmx.getMBeanServerConnection();
    String topic = MILLRACE.clients().topic("passing", 1);
    ObjectName all = new ObjectName("kafka.*:topic=" + topic + ",*");
    try (Producer<String, String> producer = MILLRACE.clients().producer()) {
      get(producer.send(new ProducerRecord<>(topic, "value")));
    }
    var meter =
        new ObjectName("kafka.server:type=BrokerTopicMetrics,name=MessagesInPerSec,topic=" + topic);
    Await.until("the meter exists", () -> server.getAttribute(meter, "Count"), it -> it.equals(1L));

    get(MILLRACE.clients().admin().deleteTopics(List.of(topic)).all());
    Await.until("the MBeans are gone", () -> server.queryNames(all, null), Set::isEmpty);
  }

  @Test
  void aClientWithoutAUserChangesNothing() throws Exception {
    MBeanServerConnection server = millraceJmx.getMBeanServerConnection();
    var memory = new ObjectName("java.lang:type=Memory");

    assertThatThrownBy(() -> server.setAttribute(memory, new Attribute("Verbose", true)))
        .isInstanceOf(SecurityException.class);
    assertThatThrownBy(() -> server.invoke(memory, "gc", null, null))
        .isInstanceOf(SecurityException.class);
    assertThatThrownBy(() -> server.unregisterMBean(memory)).isInstanceOf(SecurityException.class);
    assertThat(server.getAttribute(memory, "Verbose")).isEqualTo(false);
    var threads = new ObjectName("java.lang:type=Threading");
    assertThat(server.invoke(threads, "findDeadlockedThreads", null, null)).isNull();
  }

  private static Map<String, String> types(MBeanServerConnection server, ObjectName name)
      throws IOException, JMException {
    MBeanInfo info = server.getMBeanInfo(name);
    Map<String, String> types = new TreeMap<>(Map.of(name.toString(), info.getClassName()));
    for (MBeanAttributeInfo attribute : info.getAttributes()) {
      Object value = server.getAttribute(name, attribute.getName());
      types.put(
          name + " " + attribute.getName(),
          "%s %s %s"
              .formatted(
                  attribute.getType(),
                  attribute.getName().matches("EventType|RateUnit") ? value : value.getClass(),
                  attribute.isWritable()));
    }
    return types;
  }

  private static Set<String> comparable(Set<String> names) {
    return names.stream().filter(INCIDENTAL.asPredicate().negate()).collect(Collectors.toSet());
  }

  private static Set<String> without(Set<String> names, Set<String> others) {
    Set<String> rest = new TreeSet<>(names);
    rest.removeAll(others);
    return rest;
  }

  /// The domain, type and name.
  private static String kind(String sample) {
    return sample.replaceFirst("(, name=[^,>]+).*", "$1");
  }
}
