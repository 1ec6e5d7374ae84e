package io.millrace.toolkit.cluster;

import io.millrace.toolkit.process.OsProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// One node of a local cluster, as its directory remembers it.
///
/// @param id the node id, from 1
/// @param ports where it listens, on 127.0.0.1
/// @param dir where its data lies
/// @param formatOptions words for `millrace start` that format it where its directories are empty
/// @param process the process that was started last; gone if it was ended
public record ClusterNode(
    int id, Ports ports, Path dir, List<String> formatOptions, OsProcess process) {
  public static final String HOST = "127.0.0.1";

  ClusterNode withProcess(OsProcess process) {
    return new ClusterNode(id, ports, dir, formatOptions, process);
  }

  /// Its quorum exists from now on: should it lose its disk, it joins anew, under another directory
  /// id, and does not vote as if there had been nothing.
  ClusterNode founded() {
    int first = formatOptions.indexOf("--initial-controllers");
    if (first < 0) {
      return this;
    }
    List<String> joining = new ArrayList<>(formatOptions.subList(0, first));
    joining.add("--no-initial-controllers");
    return new ClusterNode(id, ports, dir, List.copyOf(joining), process);
  }

  public String address() {
    return HOST + ":" + ports.client();
  }

  /// What a program is told of this node.
  Map<String, Object> describe() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("id", id);
    json.put("pid", process.pid());
    json.put("host", HOST);
    json.put("port", ports.client());
    json.put("controller_port", ports.controller());
    json.put("metrics_port", ports.metrics());
    json.put("dir", dir.toString());
    return json;
  }

  Map<String, Object> toJson() {
    Map<String, Object> json = describe();
    json.put("started", process.started());
    json.put("format_options", formatOptions);
    return json;
  }

  static ClusterNode fromJson(Map<?, ?> json) {
    List<?> words = (List<?>) required(json, "format_options");
    return new ClusterNode(
        integer(json, "id"),
        new Ports(
            integer(json, "port"),
            integer(json, "controller_port"),
            json.containsKey("metrics_port") ? integer(json, "metrics_port") : 0),
        Path.of(required(json, "dir").toString()),
        words.stream().map(String::valueOf).toList(),
        new OsProcess(integer(json, "pid"), required(json, "started").toString()));
  }

  static int integer(Map<?, ?> json, String key) {
    return Math.toIntExact(((Number) required(json, key)).longValue());
  }

  static Object required(Map<?, ?> json, String key) {
    Object value = json.get(key);
    if (value == null) {
      throw new IllegalArgumentException("no " + key);
    }
    return value;
  }
}
