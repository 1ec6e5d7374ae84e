package io.millrace.cli.node;

import io.millrace.cli.environment.ScramUser;
import io.millrace.config.DeclaredUser;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.input.TextInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.metadata.UserScramCredentialRecord;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/// `--add-scram`: the users that a new cluster begins with. The words are those of Kafka's
/// `kafka-storage format --add-scram`, and `password-file` besides: arguments of a process are no
/// secret.
///
/// No message repeats the argument, which holds a password.
final class FirstUsers {
  private static final String EXAMPLE =
      "for example: --add-scram 'SCRAM-SHA-512=[name=admin,password-file=admin.password]'";

  private static final Set<String> WORDS =
      Set.of("name", "password", "password-file", "iterations", "salt", "saltedpassword");

  private final ScramMechanism mechanism;
  private final Map<String, String> words;

  private FirstUsers(ScramMechanism mechanism, Map<String, String> words) {
    this.mechanism = mechanism;
    this.words = words;
  }

  /// @throws CommandFailure if the argument is invalid
  static DeclaredUser of(String argument) {
    return parse(argument).user();
  }

  static DeclaredUser of(ScramUser user) {
    var words = Map.of("name", user.name(), "password", user.password());
    return new FirstUsers(mechanism(user.mechanism()), words).user();
  }

  private static ScramMechanism mechanism(String name) {
    ScramMechanism mechanism = ScramMechanism.forMechanismName(name);
    if (mechanism == null) {
      throw wrong("the mechanisms are SCRAM-SHA-256 and SCRAM-SHA-512");
    }
    return mechanism;
  }

  private static FirstUsers parse(String argument) {
    String text = argument.strip();
    int equals = text.indexOf("=[");
    if (equals < 0 || !text.endsWith("]")) {
      throw wrong("the form is MECHANISM=[name=…,password-file=…]");
    }
    ScramMechanism mechanism = mechanism(text.substring(0, equals));
    Map<String, String> words = new TreeMap<>();
    for (String part : text.substring(equals + 2, text.length() - 1).split(",", -1)) {
      int at = part.indexOf('=');
      String word = at < 0 ? "" : part.substring(0, at).strip();
      if (!WORDS.contains(word)) {
        throw wrong("unknown key; the valid keys are " + String.join(", ", new TreeSet<>(WORDS)));
      }
      words.put(word, unquoted(part.substring(at + 1)));
    }
    return new FirstUsers(mechanism, words);
  }

  private static String unquoted(String value) {
    return value.length() > 1 && value.startsWith("\"") && value.endsWith("\"")
        ? value.substring(1, value.length() - 1)
        : value;
  }

  private DeclaredUser user() {
    String name = words.getOrDefault("name", "");
    if (name.isEmpty()) {
      throw wrong("name is missing");
    }
    if (words.containsKey("saltedpassword") && !words.containsKey("salt")) {
      throw wrong("saltedpassword requires salt");
    }
    int iterations = iterations();
    try {
      ScramFormatter formatter = new ScramFormatter(mechanism);
      byte[] salt = words.containsKey("salt") ? decoded("salt") : formatter.secureRandomBytes();
      String password = words.containsKey("saltedpassword") ? null : password();
      byte[] salted =
          password == null
              ? decoded("saltedpassword")
              : formatter.saltedPassword(password, salt, iterations);
      var credential =
          new UserScramCredentialRecord()
              .setName(name)
              .setMechanism(mechanism.type())
              .setSalt(salt)
              .setStoredKey(formatter.storedKey(formatter.clientKey(salted)))
              .setServerKey(formatter.serverKey(salted))
              .setIterations(iterations);
      return new DeclaredUser(credential, password);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JVM has the algorithms of " + mechanism, e);
    }
  }

  private int iterations() {
    int iterations;
    try {
      iterations =
          Integer.parseInt(
              words.getOrDefault("iterations", String.valueOf(mechanism.minIterations())));
    } catch (NumberFormatException _) {
      iterations = 0;
    }
    if (iterations < mechanism.minIterations() || iterations > mechanism.maxIterations()) {
      throw wrong(
          String.format(
              Locale.ROOT,
              "iterations must be a number from %d to %d",
              mechanism.minIterations(),
              mechanism.maxIterations()));
    }
    return iterations;
  }

  private byte[] decoded(String word) {
    try {
      return Base64.getDecoder().decode(words.getOrDefault(word, ""));
    } catch (IllegalArgumentException _) {
      throw wrong(word + " is not base64");
    }
  }

  private String password() {
    String password = words.getOrDefault("password", "");
    String file = words.get("password-file");
    if (file != null) {
      try {
        password = Files.readString(Path.of(file)).lines().findFirst().orElse("");
      } catch (IOException e) {
        throw wrong("cannot read " + file + ": " + TextInput.reason(e));
      }
    }
    if (password.isEmpty()) {
      throw wrong("the password is missing");
    }
    return password;
  }

  private static CommandFailure wrong(String what) {
    return CommandFailure.usage("--add-scram: " + what, EXAMPLE);
  }
}
