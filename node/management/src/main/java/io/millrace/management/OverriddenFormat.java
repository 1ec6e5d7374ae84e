package io.millrace.management;

import io.millrace.admin.report.SettingWarning;
import io.millrace.admin.text.ShellWords;
import io.millrace.config.DeclaredUser;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.image.FeaturesImage;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.ScramImage;
import org.apache.kafka.metadata.ScramCredentialData;
import org.apache.kafka.server.common.KRaftVersion;
import org.apache.kafka.server.common.MetadataVersion;
import org.jspecify.annotations.Nullable;

/// Finds the users and feature levels that a node declares, but the cluster does not have. They
/// apply only when a cluster is created. Any thread.
public final class OverriddenFormat {
  private static final String UPDATE = "update the node's options or variables and restart it";

  private record Comparison(ScramCredentialData stored, boolean matches) {}

  private final List<DeclaredUser> users;
  private final Map<String, Short> features;
  private final @Nullable String releaseVersion;

  /// Hashing a password is slow, so each stored credential is compared once.
  private final Map<DeclaredUser, Comparison> comparisons = new ConcurrentHashMap<>();

  public OverriddenFormat(
      List<DeclaredUser> users, Map<String, Short> features, @Nullable String releaseVersion) {
    this.users = users;
    this.features = new TreeMap<>(features);
    // The quorum stores this level outside the image.
    this.features.remove(KRaftVersion.FEATURE_NAME);
    this.releaseVersion = releaseVersion;
  }

  List<SettingWarning> warnings(MetadataImage image) {
    List<SettingWarning> found = new ArrayList<>();
    if (image.features().metadataVersion().isPresent()) {
      users.forEach(user -> checkUser(user, image.scram(), found));
      checkFeatures(image.features(), found);
    }
    return found.stream().distinct().toList();
  }

  private void checkUser(DeclaredUser user, ScramImage scram, List<SettingWarning> found) {
    String name = ShellWords.word(user.name());
    ScramCredentialData stored =
        scram.mechanisms().getOrDefault(user.mechanism(), Map.of()).get(user.name());
    if (stored == null) {
      boolean exists =
          scram.mechanisms().values().stream().anyMatch(it -> it.containsKey(user.name()));
      String add = "millrace user add " + name + mechanismOptions(user.name(), scram);
      found.add(
          exists
              ? warning(
                  "the configured user "
                      + name
                      + " has no "
                      + user.mechanism().mechanismName()
                      + " credential",
                  "millrace user remove " + name + " --execute && " + add)
              : warning("the configured user " + name + " does not exist", add));
    } else if (!matches(user, stored)) {
      // The command chooses a new salt, so it cannot reproduce a salted password.
      found.add(
          warning(
              "the stored password of user " + name + " overrides the configured one",
              user.password() == null ? null : "millrace user password " + name));
    }
  }

  /// The declared mechanisms, and those that the user already has.
  private String mechanismOptions(String name, ScramImage scram) {
    return Stream.concat(
            users.stream().filter(it -> it.name().equals(name)).map(DeclaredUser::mechanism),
            scram.mechanisms().entrySet().stream()
                .filter(it -> it.getValue().containsKey(name))
                .map(Map.Entry::getKey))
        .distinct()
        .sorted()
        .map(it -> " --mechanism " + it.mechanismName())
        .collect(Collectors.joining());
  }

  private boolean matches(DeclaredUser user, ScramCredentialData stored) {
    Comparison last = comparisons.get(user);
    if (last == null || !last.stored.equals(stored)) {
      last = new Comparison(stored, user.matches(stored));
      comparisons.put(user, last);
    }
    return last.matches;
  }

  private void checkFeatures(FeaturesImage image, List<SettingWarning> found) {
    MetadataVersion version = image.metadataVersionOrThrow();
    features.forEach((name, level) -> {
      short stored =
          name.equals(MetadataVersion.FEATURE_NAME)
              ? version.featureLevel()
              : image.finalizedVersions().getOrDefault(name, (short) 0);
      if (stored != level) {
        found.add(
            overridden(name + "=" + stored, "--feature " + name + "=" + level, level > stored));
      }
    });
    if (releaseVersion != null) {
      MetadataVersion declared = parse(releaseVersion);
      if (declared != version) {
        found.add(
            overridden(
                "metadata.version " + version,
                "--release-version " + releaseVersion,
                declared != null && version.isLessThan(declared)));
      }
    }
  }

  /// A node with formatted directories starts with an invalid version too.
  private static @Nullable MetadataVersion parse(String version) {
    try {
      return MetadataVersion.fromVersionString(version, false);
    } catch (IllegalArgumentException _) {
      return null;
    }
  }

  /// No downgrade is proposed, because it can lose metadata.
  private static SettingWarning overridden(String stored, String option, boolean upgrade) {
    return warning(
        "the stored " + stored + " overrides " + option,
        upgrade ? "millrace feature upgrade " + option : null);
  }

  private static SettingWarning warning(String text, @Nullable String command) {
    return new SettingWarning(
        false, text, command == null ? UPDATE : UPDATE + ", or apply its value: " + command);
  }
}
