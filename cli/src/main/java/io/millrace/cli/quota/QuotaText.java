package io.millrace.cli.quota;

import io.millrace.admin.text.ShellWords;
import io.millrace.cli.command.Console;
import io.millrace.cli.command.Json;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;

/// Quotas as the words that make them.
final class QuotaText {

  private static final Map<String, String> WORDS = new LinkedHashMap<>();

  static {
    WORDS.put(ClientQuotaEntity.USER, "user");
    WORDS.put(ClientQuotaEntity.CLIENT_ID, "client");
    WORDS.put(ClientQuotaEntity.IP, "ip");
  }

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
      for (String type : List.copyOf(WORDS.keySet())) {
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
    String words = who(entity.entries()) + " " + values(quotas);
    console.line(result.isEmpty() ? words : result + "  " + words);
  }

  /// `user alice client default`.
  static String who(Map<String, @Nullable String> entity) {
    return WORDS.entrySet().stream()
        .filter(word -> entity.containsKey(word.getKey()))
        .map(word -> word.getValue() + " " + name(entity.get(word.getKey())))
        .collect(Collectors.joining(" "));
  }

  private static String name(@Nullable String name) {
    if (name == null) {
      return QuotaWords.DEFAULT;
    }
    return ShellWords.word(name);
  }

  private static String values(Map<String, Double> quotas) {
    return new TreeMap<>(quotas)
        .entrySet().stream()
            .map(quota -> quota.getKey() + "=" + number(quota.getValue()))
            .collect(Collectors.joining(" "));
  }

  private static String number(double value) {
    return Double.isFinite(value)
        ? BigDecimal.valueOf(value).stripTrailingZeros().toPlainString()
        : Double.toString(value);
  }
}
