package io.millrace.cli.profile;

import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The user's profiles, in a file of JSON that only the user may read: it can hold passwords.
///
/// @param current the name of the profile that counts where none is named; empty for none
public record Profiles(Path file, String current, SortedMap<String, Profile> byName) {

  /// Those of this user: `$XDG_CONFIG_HOME/millrace/profiles.json`, else below `~/.config`.
  public static Profiles ofUser() {
    String given = System.getenv("XDG_CONFIG_HOME");
    Path config =
        given == null || given.isEmpty()
            ? Path.of(System.getProperty("user.home", ""), ".config")
            : Path.of(given);
    return load(config.resolve("millrace").resolve("profiles.json"));
  }

  /// Those of a file; none where there is no file.
  public static Profiles load(Path file) {
    SortedMap<String, Profile> found = new TreeMap<>();
    if (!Files.exists(file)) {
      return new Profiles(file, "", found);
    }
    try {
      if (Json.read(Files.readString(file)) instanceof Map<?, ?> json
          && json.get("profiles") instanceof Map<?, ?> profiles) {
        profiles.forEach((name, profile) -> found.put(String.valueOf(name), Profile.of(profile)));
        Object current = json.get("current");
        return new Profiles(file, current == null ? "" : current.toString(), found);
      }
    } catch (IOException e) {
      throw CommandFailure.usage(
          "cannot read the profiles in " + file + ": " + e.getMessage(),
          "correct the file, or delete it and create the profiles again: millrace profile set");
    }
    throw CommandFailure.usage(
        "there are no profiles in " + file,
        "delete the file: millrace profile set creates a new one");
  }

  /// The profile of this name.
  public Profile named(String name) {
    Profile profile = byName.get(name);
    if (profile == null) {
      throw CommandFailure.usage(
          "there is no profile " + name,
          byName.isEmpty()
              ? "create it: millrace profile set " + name + " -b HOST:PORT"
              : "there are: " + String.join(", ", byName.keySet()));
    }
    return profile;
  }

  /// Writes them with another current profile.
  void use(String name) {
    new Profiles(file, name, byName).save();
  }

  public void save() {
    Map<String, Object> profiles = new LinkedHashMap<>();
    byName.forEach((name, profile) -> profiles.put(name, profile.toJson()));
    try {
      Files.createDirectories(file.toAbsolutePath().getParent());
      Path written = file.resolveSibling(file.getFileName() + ".new");
      Files.deleteIfExists(written);
      Files.createFile(
          written,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
      Files.writeString(
          written,
          Json.write(Json.object("current", current, "profiles", profiles)) + "\n",
          StandardCharsets.UTF_8);
      Files.move(written, file, StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      throw CommandFailure.failed("cannot write the profiles: " + e, "");
    }
  }
}
