package io.millrace.acceptance.parity;

/// @param partition `TOPIC PARTITION`
/// @param value `PRODUCER:NUMBER`
record StoredRecord(String partition, long offset, String value) {

  /// Parses the detail of [Observation.Kind#READ].
  static StoredRecord parse(String detail) {
    String[] words = detail.split(" ");
    return new StoredRecord(words[0] + " " + words[1], Long.parseLong(words[2]), words[3]);
  }

  int partitionIndex() {
    return Integer.parseInt(partition.substring(partition.indexOf(' ') + 1));
  }

  String producer() {
    return value.substring(0, value.indexOf(':'));
  }

  long number() {
    return Long.parseLong(value.substring(value.indexOf(':') + 1));
  }

  @Override
  public String toString() {
    return partition + " " + offset + " " + value;
  }
}
