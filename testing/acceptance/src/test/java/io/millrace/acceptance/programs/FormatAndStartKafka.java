package io.millrace.acceptance.programs;

import kafka.Kafka;
import kafka.tools.StorageTool;

/// `kafka-storage.sh format` and `kafka-server-start.sh` in one JVM. The arguments are the
/// properties file and the cluster id.
public final class FormatAndStartKafka {

  private FormatAndStartKafka() {}

  public static void main(String[] args) {
    StorageTool.execute(
        new String[] {"format", "--ignore-formatted", "-c", args[0], "-t", args[1]}, System.out);
    Kafka.main(new String[] {args[0]});
  }
}
