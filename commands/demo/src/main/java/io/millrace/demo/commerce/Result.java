package io.millrace.demo.commerce;

import static io.millrace.metadata.json.PlainJson.JSON;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.admin.api.ApiJson;
import io.millrace.admin.plot.Html;
import io.millrace.admin.plot.Page;
import io.millrace.admin.plot.TimePlot;
import io.millrace.admin.text.Durations;
import io.millrace.demo.Timeline;
import io.millrace.toolkit.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The outcome of a run, as text, JSON or HTML.
///
/// @param recoveryMs by fault: from the kill until the part is restarted and new events arrive
public record Result(
    List<Audit> audits,
    Map<String, Long> recoveryMs,
    EventProbe.Summary delivery,
    Timeline timeline) {
  private static final List<String> FIGURES = List.of("orders", "cents", "stock", "notifications");

  /// The output of the example's `audit`.
  record Audit(
      String region,
      boolean exact,
      Map<String, Map<String, Long>> stores,
      List<String> differences) {
    static Audit parse(String region, String json) throws IOException {
      return JSON.treeToValue(
          JSON.readValue(json, ObjectNode.class).put("region", region), Audit.class);
    }

    List<String> header() {
      return Stream.concat(Stream.of("region " + region), FIGURES.stream()).toList();
    }

    Stream<List<String>> rows() {
      return stores.entrySet().stream()
          .map(store ->
              Stream.concat(
                      Stream.of(store.getKey()),
                      FIGURES.stream()
                          .map(name -> Objects.toString(store.getValue().get(name), "-")))
                  .toList());
    }
  }

  boolean exact() {
    return audits.stream().allMatch(Audit::exact);
  }

  public Map<String, Object> toJson() {
    return Json.object(
        "exact",
        exact(),
        "audits",
        audits.stream().map(ApiJson::toMap).toList(),
        "recovery_ms",
        recoveryMs,
        "commit_to_consumer",
        ApiJson.toMap(delivery));
  }

  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    for (Audit audit : audits) {
      Stream.concat(Stream.of(audit.header()), audit.rows())
          .forEach(row -> lines.add("%-20s %9s %13s %9s %14s".formatted(row.toArray())));
      lines.addAll(audit.differences);
      lines.add("");
    }
    lines.addAll(List.of(recoveryText(), deliveryText(), verdict()));
    return lines;
  }

  public Page page() {
    var page = new Page("The commerce example under faults").lead(verdict(), exact());
    page.section("Events consumed per second").plot(timeline.throughput());
    page.section("Longest time from database commit to consumer")
        .plot(timeline.latency())
        .note(deliveryText());
    List<TimePlot.Mark> marks = timeline.marks();
    page.section("Steps")
        .table(
            1,
            List.of("", "second"),
            IntStream.range(0, marks.size())
                .mapToObj(i ->
                    cells(
                        List.of(
                            i + 1 + "  " + marks.get(i).text(),
                            String.valueOf(Math.round(marks.get(i).second())))))
                .toList())
        .note(recoveryText());
    for (Audit audit : audits) {
      page.section("Audit of region " + audit.region)
          .table(1, audit.header(), audit.rows().map(Result::cells).toList());
      audit.differences.forEach(page::note);
    }
    return page;
  }

  private static List<Html> cells(List<String> row) {
    return row.stream().map(Html::text).toList();
  }

  private String recoveryText() {
    return recoveryMs.entrySet().stream()
        .map(each -> each.getKey() + " " + Durations.rounded(each.getValue()))
        .collect(
            Collectors.joining(
                ", ", "From each kill until the restart and new events in the topic: ", "."));
  }

  private String deliveryText() {
    String counts = delivery.events() + " events, " + delivery.duplicates() + " published twice.";
    return delivery.medianMs() == null
        ? counts
        : "%s Database commit to consumer, between faults: median %s ms, p99 %s ms."
            .formatted(counts, delivery.medianMs(), delivery.p99Ms());
  }

  private String verdict() {
    return exact() ? "Money, stock and orders agree in every store." : "The stores DISAGREE.";
  }
}
