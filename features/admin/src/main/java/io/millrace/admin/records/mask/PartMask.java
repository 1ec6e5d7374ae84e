package io.millrace.admin.records.mask;

import io.millrace.admin.records.value.Mask;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The rules for a key, value or header. Data that rules of different kinds cover is hidden.
record PartMask(List<MaskRule> rules) implements Mask {

  /// The start of a JSON object, possibly inside arrays or quotes.
  private static final Pattern EMBEDDED_JSON = Pattern.compile("[\\s\\[\"\\\\]*+\\{");

  static Mask of(List<MaskRule> rules) {
    return rules.isEmpty() ? NONE : new PartMask(rules);
  }

  @Override
  public boolean isNone() {
    return false;
  }

  @Override
  public @Nullable String insteadOfAll(String text) {
    return rules.stream().anyMatch(MaskRule::isForAll) ? replacement(rules, text) : null;
  }

  @Override
  public @Nullable String insteadOf(String path, @Nullable String text) {
    String name = path.toLowerCase(Locale.ROOT);
    if (text != null && (name.isEmpty() || mayEmbedMaskedField(text))) {
      return MaskKind.HIDE.instead(text);
    }
    List<MaskRule> matching = rules.stream().filter(rule -> rule.name().matches(name)).toList();
    if (matching.isEmpty()) {
      return null;
    }
    return text == null ? MaskKind.HIDE.instead("") : replacement(matching, text);
  }

  /// Outbox and change-capture records often carry a JSON document in a string. An escape could
  /// spell any name.
  private boolean mayEmbedMaskedField(String text) {
    if (!EMBEDDED_JSON.matcher(text).lookingAt()) {
      return false;
    }
    String json = text.toLowerCase(Locale.ROOT);
    return json.contains("\\") || rules.stream().map(MaskRule::nameEnd).anyMatch(json::contains);
  }

  private static String replacement(List<MaskRule> matching, String text) {
    MaskKind kind = matching.getFirst().kind();
    return (matching.stream().allMatch(rule -> rule.kind() == kind) ? kind : MaskKind.HIDE)
        .instead(text);
  }
}
