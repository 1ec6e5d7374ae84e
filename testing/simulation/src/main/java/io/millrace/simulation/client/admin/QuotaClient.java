package io.millrace.simulation.client.admin;

import io.millrace.runtime.World;
import io.millrace.simulation.audit.quota.NobodyStarves;
import io.millrace.simulation.client.ClusterClient;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntityData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntryData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData.ComponentData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// An administrator who gives clients quotas, changes them and takes them away. In the end all are
/// gone.
public final class QuotaClient extends Administrator {

  private static final String NAME = "quotas";
  private static final String CLIENT_ID = "client-id";
  private static final long PAUSE_NANOS = 1_500_000_000L;

  /// Bytes a second, both ways: less than the clients would use, about as much, more.
  private static final long[] RATES = {2_000, 5_000, 50_000};

  private final ClusterClient cluster;
  private final List<String> limited;
  private final NobodyStarves judge;
  private long changes;

  /// @param limited the clients that get quotas
  public QuotaClient(
      World world, List<String> bootstrap, List<String> limited, NobodyStarves judge) {
    super(world, NAME, "what quotas are changed", PAUSE_NANOS);
    this.cluster = new ClusterClient(world, world.loops().getFirst(), NAME, bootstrap);
    this.limited = limited;
    this.judge = judge;
  }

  @Override
  public void addFigures(Map<String, Long> figures) {
    figures.put("quotas", changes);
  }

  @Override
  void change() {
    String client = limited.get(random.nextInt(limited.size()));
    int which = random.nextInt(RATES.length + 1);
    if (which < RATES.length) {
      judge.asked(client, RATES[which]);
    }
    ask(
        cluster.any(),
        new AlterClientQuotasRequestData()
            .setEntries(List.of(entry(client, which < RATES.length ? RATES[which] : 0))),
        _ -> false,
        _ -> changes++);
  }

  /// @param rate 0 for none
  private static EntryData entry(String client, long rate) {
    return new EntryData()
        .setEntity(List.of(new EntityData().setEntityType(CLIENT_ID).setEntityName(client)))
        .setOps(List.of(op("producer_byte_rate", rate), op("consumer_byte_rate", rate)));
  }

  private static OpData op(String key, long rate) {
    return new OpData().setKey(key).setValue(rate).setRemove(rate == 0);
  }

  @Override
  void check(long deadlineNanos) {
    cluster.toAny(
        ApiKeys.ALTER_CLIENT_QUOTAS,
        new AlterClientQuotasRequestData()
            .setEntries(limited.stream().map(client -> entry(client, 0)).toList()),
        _ ->
            cluster.toAny(
                ApiKeys.DESCRIBE_CLIENT_QUOTAS,
                new DescribeClientQuotasRequestData()
                    .setComponents(
                        List.of(
                            new ComponentData()
                                .setEntityType(CLIENT_ID)
                                .setMatchType((byte) 2)
                                .setMatch(null))),
                answer ->
                    found(
                        cluster,
                        left(answer),
                        deadlineNanos,
                        this::beContent,
                        () -> check(deadlineNanos))));
  }

  private static @Nullable String left(@Nullable ApiMessage answer) {
    if (answer instanceof DescribeClientQuotasResponseData data
        && data.errorCode() == Errors.NONE.code()) {
      return data.entries() == null || data.entries().isEmpty()
          ? null
          : "quotas that were taken away are there: " + data.entries();
    }
    return "nobody tells the quotas";
  }
}
