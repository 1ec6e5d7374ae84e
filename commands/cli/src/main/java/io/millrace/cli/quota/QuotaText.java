package io.millrace.cli.quota;

import io.millrace.admin.config.QuotaWords;
import io.millrace.admin.text.Counts;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.Json;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/// Quotas as the words that make them.
final class QuotaText {

  private QuotaText() {}

  /// Prints what one entity has.
  ///
  /// @param result what became of it, such as `set`; empty where it is only listed
  static void print(
      Console console,
      boolean json,
      ClientQuotaEntity entity,
      Map<String, Double> quotas,
      String result) {
    if (json) {
      Map<String, Object> line = Json.object();
      for (String type : QuotaWords.ENTITY_TYPES) {
        if (entity.entries().containsKey(type)) {
          line.put(type, entity.entries().get(type));
        }
      }
      line.put("quotas", new TreeMap<>(quotas));
      if (!result.isEmpty()) {
        line.put("result", result);
      }
      console.json(line);
      return;
    }
    String words = QuotaWords.who(entity.entries()) + " " + values(quotas);
    console.line(result.isEmpty() ? words : result + "  " + words);
  }

  private static String values(Map<String, Double> quotas) {
    return new TreeMap<>(quotas)
        .entrySet().stream()
            .map(quota -> quota.getKey() + "=" + Counts.plain(quota.getValue()))
            .collect(Collectors.joining(" "));
  }
}
