package io.millrace.cli.top;

import io.millrace.admin.api.ApiJson;
import io.millrace.admin.health.Diagnosis;
import io.millrace.admin.report.ClientUsage;
import io.millrace.toolkit.Json;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What a cluster does, from two looks at it. Rates are `NaN` after the first look, and where
/// nobody knows.
///
/// @param diagnosis null where this user may not ask for the controllers
/// @param hidden how many groups could not be asked
record Figures(
    Instant at,
    @Nullable Diagnosis diagnosis,
    List<Broker> brokers,
    List<Topic> topics,
    List<Group> groups,
    int hidden,
    boolean allGroups,
    List<ClientUsage> clients,
    boolean allClients) {

  /// A broker.
  ///
  /// @param recordsIn a second, to the partitions that it leads
  /// @param bytesIn likewise
  /// @param bytes of its replicas
  /// @param diskPercent how full its disks are, whoever filled them
  /// @param answerMs how long a small request took
  record Broker(
      int id,
      String address,
      String state,
      int leaders,
      double recordsIn,
      double bytesIn,
      long bytes,
      double diskPercent,
      double answerMs) {}

  /// A topic. Bytes are those of one copy.
  ///
  /// @param bytesOut fetched per second; estimated from commits if the brokers have no counters
  /// @param growth bytes a second, less what retention deletes
  record Topic(
      String name,
      int partitions,
      double recordsIn,
      double bytesIn,
      double bytesOut,
      double growth,
      double bytes) {}

  /// A consumer group.
  ///
  /// @param whole whether the lag of every partition is known
  /// @param behindMs the age of the oldest record that it has still to read
  /// @param recordsOut committed a second
  record Group(
      String name,
      String state,
      int members,
      long lag,
      boolean whole,
      double behindMs,
      double recordsOut) {}

  /// For programs. What nobody knows is null.
  Map<String, Object> toJson() {
    Map<String, Object> json = Json.object("time", at.truncatedTo(ChronoUnit.MILLIS).toString());
    json.putAll(diagnosis == null ? Map.of() : diagnosis.toJson());
    json.put("brokers", brokers.stream().map(Figures::json).toList());
    json.put("topics", topics.stream().map(Figures::json).toList());
    json.put("groups", groups.stream().map(Figures::json).toList());
    json.put("hidden_groups", hidden);
    json.put("groups_complete", allGroups);
    json.put("clients", clients.stream().map(ApiJson::toMap).toList());
    json.put("clients_complete", allClients);
    return json;
  }

  private static Map<String, Object> json(Broker broker) {
    Map<String, Object> json =
        Json.object(
            "id", broker.id,
            "address", broker.address,
            "state", broker.state,
            "leaders", broker.leaders,
            "bytes", broker.bytes);
    put(json, "records_in_per_second", broker.recordsIn);
    put(json, "bytes_in_per_second", broker.bytesIn);
    put(json, "disk_used_percent", broker.diskPercent);
    put(json, "answer_ms", broker.answerMs);
    return json;
  }

  private static Map<String, Object> json(Topic topic) {
    Map<String, Object> json = Json.object("topic", topic.name, "partitions", topic.partitions);
    put(json, "records_in_per_second", topic.recordsIn);
    put(json, "bytes_in_per_second", topic.bytesIn);
    put(json, "bytes_out_per_second", topic.bytesOut);
    put(json, "growth_per_second", topic.growth);
    put(json, "bytes", topic.bytes);
    return json;
  }

  private static Map<String, Object> json(Group group) {
    Map<String, Object> json =
        Json.object(
            "group", group.name,
            "state", group.state,
            "members", group.members,
            "lag", group.lag,
            "lag_complete", group.whole);
    put(json, "behind_ms", group.behindMs);
    put(json, "records_out_per_second", group.recordsOut);
    return json;
  }

  private static void put(Map<String, Object> json, String name, double value) {
    // Whole numbers are written as such.
    Number shown =
        value == Math.rint(value)
            ? (Number) (long) value
            : (Number) (Math.round(value * 100) / 100.0);
    json.put(name, Double.isNaN(value) ? null : shown);
  }
}
