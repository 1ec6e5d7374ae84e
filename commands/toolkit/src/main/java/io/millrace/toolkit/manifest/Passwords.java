package io.millrace.toolkit.manifest;

import io.millrace.admin.text.InvalidInput;
import io.millrace.toolkit.input.TextFile;
import io.millrace.toolkit.input.TextInput;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Finds the passwords of users: in a variable, else in a folder of secrets, else in a `Secret`
/// document.
public final class Passwords {
  private record Reference(String secret, String key) {
    String variable() {
      return ("MILLRACE_SECRET_" + secret + "_" + key)
          .toUpperCase(Locale.ROOT)
          .replaceAll("[^A-Z0-9]", "_");
    }
  }

  private final @Nullable Path folder;
  private final Map<String, String> variables;
  private final Map<String, Reference> references = new HashMap<>();
  private final Map<String, List<Field>> documents = new HashMap<>();

  /// @param folder has the files `SECRET/KEY`, as Kubernetes mounts them
  public Passwords(@Nullable Path folder, Map<String, String> variables) {
    this.folder = folder;
    this.variables = variables;
  }

  void addSecret(Field document) {
    String name = document.get("metadata").get("name").text("");
    documents.computeIfAbsent(name, _ -> new ArrayList<>()).add(document);
  }

  /// Without a reference, it is the secret in which Strimzi would store a generated password.
  void addUser(String user, Field password) {
    Reference reference = new Reference(user, "password");
    if (!password.isAbsent()) {
      Field source = password.only("valueFrom").get("valueFrom").only("secretKeyRef");
      Field key = source.get("secretKeyRef").required().only("name", "key", "optional");
      reference = new Reference(key.get("name").name(), key.get("key").name());
    }
    references.put(user, reference);
  }

  /// Where the password of a declared user is expected.
  public String sources(String user) {
    Reference reference = Objects.requireNonNull(references.get(user));
    return "the variable %s, the file %s/%s below --secrets, or a Secret document"
        .formatted(reference.variable(), reference.secret(), reference.key());
  }

  /// @return null if no source has it. CI systems give an empty variable for a withheld secret
  /// @throws InvalidInput if its source is unreadable
  public @Nullable String of(String user) {
    Reference reference = Objects.requireNonNull(references.get(user));
    String password = variables.getOrDefault(reference.variable(), "");
    password = password.isEmpty() ? inFolder(reference) : password;
    password = password.isEmpty() ? inDocument(reference) : password;
    return password.isEmpty() ? null : password;
  }

  private String inFolder(Reference reference) {
    if (folder == null) {
      return "";
    }
    // A reference in a file must not turn any file of this machine into a password.
    Path root = folder.toAbsolutePath().normalize();
    Path file = root.resolve(reference.secret()).resolve(reference.key()).normalize();
    try {
      return file.startsWith(root) ? TextFile.read(file).replaceFirst("\r?\n\\z", "") : "";
    } catch (NoSuchFileException _) {
      return "";
    } catch (IOException e) {
      throw new InvalidInput("cannot read " + file + ": " + TextInput.reason(e), "");
    }
  }

  private String inDocument(Reference reference) {
    List<Field> found = documents.getOrDefault(reference.secret(), List.of());
    if (found.isEmpty()) {
      return "";
    }
    if (found.size() > 1) {
      throw found.getLast().invalid("repeats the Secret of " + found.getFirst().place());
    }
    Field secret =
        found
            .getFirst()
            .only("apiVersion", "kind", "metadata", "type", "immutable", "data", "stringData");
    Field plain = secret.get("stringData").get(reference.key());
    Field encoded = secret.get("data").get(reference.key());
    try {
      return plain.isAbsent()
          ? TextFile.decode(Base64.getDecoder().decode(encoded.text("").replaceAll("\\s", "")))
          : plain.text();
    } catch (IllegalArgumentException | CharacterCodingException _) {
      throw encoded.invalid("is not text in base64; use stringData for plain text");
    }
  }
}
