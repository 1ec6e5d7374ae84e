package io.millrace.acceptance.programs;

import java.util.stream.Stream;
import kafka.Kafka;
import kafka.tools.StorageTool;

/// `kafka-storage.sh format` and `kafka-server-start.sh` in one JVM. The arguments are the
/// properties file and the options of `format`. Without options, it only starts.
public final class FormatAndStartKafka {

  private FormatAndStartKafka() {}

  public static void main(String[] args) {
    if (args.length > 1) {
      var format = Stream.concat(Stream.of("format", "--ignore-formatted", "-c"), Stream.of(args));
      StorageTool.execute(format.toArray(String[]::new), System.out);
    }
    Kafka.main(new String[] {args[0]});
  }
}
