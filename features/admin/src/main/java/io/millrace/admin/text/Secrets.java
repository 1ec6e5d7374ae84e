package io.millrace.admin.text;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Which properties hold secrets, by their names: also those of plug-ins, of single listeners, and
/// with a slip of the hand.
public final class Secrets {
  private static final Pattern SECRET =
      Pattern.compile(
          ".*(passwor|passwd|pasword|secret|jaas|credential|keystore\\.key|private\\.?key|api\\.?key|headers"
              + "|auth\\.token|user\\.info).*",
          Pattern.CASE_INSENSITIVE);

  private static final Pattern PLACE =
      Pattern.compile(".*(location|file|class|url|iterations)", Pattern.CASE_INSENSITIVE);

  private Secrets() {}

  /// The sorted keys of secrets whose values are not references to a config provider.
  public static List<String> literalIn(Map<String, String> properties) {
    return properties.entrySet().stream()
        .filter(it -> has(it.getKey()) && !it.getValue().isBlank() && !it.getValue().contains("${"))
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }

  /// Whether nobody may be shown the value of `key`.
  public static boolean has(String key) {
    return SECRET.matcher(key).matches() && !PLACE.matcher(key).matches();
  }
}
