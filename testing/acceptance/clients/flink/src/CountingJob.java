import java.time.Duration;
import java.util.Map;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.functions.RichMapFunction;
import org.apache.flink.api.common.serialization.SimpleStringSchema;
import org.apache.flink.api.common.state.ValueState;
import org.apache.flink.api.common.state.ValueStateDescriptor;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaRecordSerializationSchema;
import org.apache.flink.connector.kafka.sink.KafkaSink;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.connector.kafka.source.enumerator.initializer.OffsetsInitializer;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/**
 * Copies each record {@code KEY:ANYTHING} from "in" to "out" exactly once, and appends the number
 * of records with that key so far.
 *
 * <p>Arguments: the bootstrap servers, the checkpoint directory, and a checkpoint to restore, if any.
 */
public final class CountingJob {
  public static void main(String[] args) {
    try {
      run(args);
    } catch (Exception e) {
      e.printStackTrace();
      System.exit(1); // Flink's threads would keep the JVM alive.
    }
  }

  private static void run(String[] args) throws Exception {
    Configuration config =
        Configuration.fromMap(
            Map.of(
                "execution.checkpointing.interval", "2 s",
                "execution.checkpointing.dir", args[1],
                "execution.checkpointing.externalized-checkpoint-retention", "RETAIN_ON_CANCELLATION",
                "parallelism.default", "2",
                "rest.bind-address", "127.0.0.1",
                "jobmanager.bind-host", "127.0.0.1",
                "taskmanager.bind-host", "127.0.0.1"));
    if (args.length > 2) {
      config.setString("execution.state-recovery.path", args[2]);
    }
    var flink = StreamExecutionEnvironment.getExecutionEnvironment(config);
    flink
        .fromSource(
            KafkaSource.<String>builder()
                .setBootstrapServers(args[0])
                .setTopics("in")
                .setGroupId("counting")
                .setStartingOffsets(OffsetsInitializer.earliest())
                .setValueOnlyDeserializer(new SimpleStringSchema())
                .build(),
            WatermarkStrategy.noWatermarks(),
            "in")
        .keyBy(record -> record.substring(0, record.indexOf(':')))
        .map(new Count())
        .sinkTo(
            KafkaSink.<String>builder()
                .setBootstrapServers(args[0])
                .setDeliveryGuarantee(DeliveryGuarantee.EXACTLY_ONCE)
                .setTransactionalIdPrefix("counting")
                // Flink's default of an hour is above a broker's transaction.max.timeout.ms.
                .setProperty("transaction.timeout.ms", "" + Duration.ofMinutes(15).toMillis())
                .setRecordSerializer(
                    KafkaRecordSerializationSchema.builder()
                        .setTopic("out")
                        .setValueSerializationSchema(new SimpleStringSchema())
                        .build())
                .build());
    flink.execute();
  }

  private static final class Count extends RichMapFunction<String, String> {
    @Override
    public String map(String record) throws Exception {
      ValueState<Integer> state =
          getRuntimeContext().getState(new ValueStateDescriptor<>("count", Integer.class));
      int count = state.value() == null ? 1 : state.value() + 1;
      state.update(count);
      return record + "=" + count;
    }
  }
}
