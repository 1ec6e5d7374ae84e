package io.millrace.admin.text;

import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// Removes credentials and topic names from messages whose text comes from elsewhere, such as the
/// exceptions of connectors, object stores and remote clusters.
public final class Redaction {
  public static final String HIDDEN = "[hidden]";

  private static final String SECRET_KEY =
      "(?:password|passwd|passphrase|pwd|\\bpass|secret|token|credentials?|signature|\\bsig|user\\.info"
          + "|(?:api|access|account|private|secret)[._-]?key)\\d?";

  /// An unquoted value ends at white space, because a password may contain any other separator.
  private static final String VALUE =
      "(?!\\[hidden])(?:\"(?:[^\"\\\\]|\\\\.)*+\"?|'[^']*+'?|\\{[^}]*+}?|\\S)\\S*+";

  /// Group 1 is kept, and the rest of a match is the secret.
  private static final List<Pattern> SECRETS =
      List.of(
          Pattern.compile("(?i)(" + SECRET_KEY + "\\\\?[\"']? ?(?:[=:]|%3D) ?)" + VALUE),
          Pattern.compile("(://[^\\s:/]{0,256}+:)\\S{1,1024}(?=@)"),
          Pattern.compile("(?i)(jdbc:oracle:\\w++:[^\\s/@]{1,256}+/)\\S{1,1024}(?=@)"),
          Pattern.compile("(\\b(?:Basic|Bearer) )(?![a-z]++(?:\\s|$))[\\w.~+/=-]{8,}+"),
          Pattern.compile("(?i)((?:password|identified by) )(?=[\"'])" + VALUE),
          Pattern.compile("(BEGIN [A-Z ]{0,20}PRIVATE KEY-----)[^-]*+"));

  private static final Pattern NAME = Pattern.compile("[\\w.-]++");

  /// What may follow a topic name within a word: a period, a partition number or a topic id.
  private static final Pattern SUFFIX = Pattern.compile("\\.*|-\\d+(?:[.-].*)?|-[\\w-]{22}");

  private static final int MAX_TOPIC_LENGTH = 249;

  private Redaction() {}

  /// Recognizes credentials by their context: a URL, a property name or an HTTP scheme.
  public static String withoutSecrets(String message) {
    String text = message;
    for (Pattern secret : SECRETS) {
      text = secret.matcher(text).replaceAll("$1" + HIDDEN);
    }
    return text;
  }

  /// Removes secrets, and each word that names a hidden topic or one of its partitions.
  public static String apply(String message, Predicate<String> isHiddenTopic) {
    return NAME.matcher(withoutSecrets(message))
        .replaceAll(word -> namesTopic(word.group(), isHiddenTopic) ? HIDDEN : word.group());
  }

  private static boolean namesTopic(String word, Predicate<String> topics) {
    var suffix = SUFFIX.matcher(word);
    for (int end = Math.min(word.length(), MAX_TOPIC_LENGTH); end > 0; end--) {
      if (suffix.region(end, word.length()).matches() && topics.test(word.substring(0, end))) {
        return true;
      }
    }
    return false;
  }
}
