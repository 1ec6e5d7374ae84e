package io.millrace.metadata.limit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PrefixUsageTest {

  private static Footprint topic(int partitions, int replicas, long bytes) {
    return new Footprint(Collections.nCopies(partitions, replicas), bytes);
  }

  private static PrefixUsage usage(Long partitions, Integer replicas, Long disk) {
    return new PrefixUsage(Map.of("a.", new PrefixLimit(partitions, replicas, disk)));
  }

  @Test
  void findsEveryPrefixOfAName() {
    var random = new Random(1);
    Map<String, PrefixLimit> limits = new HashMap<>();
    for (int i = 0; i < 40; i++) {
      limits.put(name(random), new PrefixLimit(1L, null, null));
    }
    var usage = new PrefixUsage(limits);
    for (int i = 0; i < 2_000; i++) {
      String topic = name(random);
      assertThat(usage.prefixesOf(topic))
          .extracting(PrefixUsage.Prefix::name)
          .containsExactlyInAnyOrderElementsOf(
              limits.keySet().stream().filter(topic::startsWith).toList());
    }
  }

  private static String name(Random random) {
    return Integer.toString(random.nextInt(1 << random.nextInt(1, 10)), 3);
  }

  @Test
  void aTopicCountsForNestedPrefixes() {
    var usage =
        new PrefixUsage(
            Map.of("a.", new PrefixLimit(5L, null, null), "a.b.", new PrefixLimit(3L, null, null)));
    usage.put("a.b.x", topic(2, 1, 0));
    usage.put("a.y", topic(2, 1, 0));

    assertThat(usage.refusal("a.b.z", topic(1, 1, 0))).isNull();
    assertThat(usage.refusal("a.b.z", topic(2, 1, 0)))
        .contains("'a.b.' has the limit max_partitions=3 and uses 2")
        .contains("'a.' has the limit max_partitions=5 and uses 4");
    assertThat(usage.refusal("b", topic(100, 1, -1))).isNull();
  }

  @Test
  void aPrefixBeyondItsLimitsMayImproveButNotGetWorse() {
    var usage = usage(1L, 3, 100L);
    usage.put("a.big", topic(4, 1, 1_000));
    usage.put("a.endless", topic(1, 2, -1));

    assertThat(usage.refusal("a.big", topic(4, 1, 999))).isNull();
    assertThat(usage.refusal("a.big", topic(4, 1, 1_000))).isNull();
    assertThat(usage.refusal("a.big", topic(4, 1, 1_001))).contains("max_disk_bytes=100");
    assertThat(usage.refusal("a.big", topic(4, 1, -1))).contains("no size limit");
    assertThat(usage.refusal("a.endless", topic(1, 2, -1))).isNull();
    assertThat(usage.refusal("a.endless", topic(1, 2, 1_000))).isNull();
    assertThat(usage.refusal("a.endless", topic(1, 1, -1))).contains("min_replicas=3");
    assertThat(usage.refusal("a.endless", topic(2, 2, -1)))
        .contains("max_partitions=1", "min_replicas=3", "no size limit");
    assertThat(usage.prefixesOf("a.").getFirst().violations())
        .containsExactly(
            "max_partitions=1, but it uses 5",
            "min_replicas=3, but topic a.big and 1 more have fewer",
            "max_disk_bytes=100, but it uses 4000",
            "max_disk_bytes=100, but topic a.endless has no size limit");

    List.of("a.big", "a.endless").forEach(it -> usage.put(it, Footprint.NONE));
    assertThat(usage.prefixesOf("a.").getFirst().violations()).isEmpty();
  }

  @Test
  void aHugeRetentionDoesNotOverflow() {
    assertThat(usage(null, null, 100L).refusal("a.x", topic(4, 1, 1L << 62)))
        .contains("would add 18446744073709551616");
  }

  @ParameterizedTest
  @CsvSource({
    "'', '', 7",
    "'', log.retention.bytes=8, 8",
    "'', log.retention.bytes=junk, -1",
    "retention.bytes=9, log.retention.bytes=8, 9",
    "retention.bytes=-1, '', -1",
    "cleanup.policy=compact;retention.bytes=9, '', 9",
    "cleanup.policy=;retention.bytes=9, '', -1",
    "local.retention.bytes=2, '', 7",
    "remote.storage.enable=true;local.retention.bytes=2;retention.bytes=-1, '', 2",
    "remote.storage.enable=true;local.retention.bytes=-2, '', 7",
    "remote.storage.enable=true, log.local.retention.bytes=3, 3",
    "remote.storage.enable=true;remote.log.copy.disable=true;local.retention.bytes=2, '', 7"
  })
  void aReplicaCountsWithItsEffectiveLocalRetention(String topic, String cluster, long bytes) {
    var defaults =
        new Footprint.Defaults(Utils.parseMap(cluster, "=", ";"), Map.of("log.retention.bytes", 7));

    assertThat(defaults.replicaBytes(Utils.parseMap(topic, "=", ";"))).isEqualTo(bytes);
  }
}
