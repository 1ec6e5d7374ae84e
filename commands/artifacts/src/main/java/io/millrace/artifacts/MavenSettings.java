package io.millrace.artifacts;

import eu.maveniverse.maven.mima.context.ContextOverrides;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.maven.settings.Mirror;
import org.apache.maven.settings.Profile;
import org.apache.maven.settings.Repository;
import org.apache.maven.settings.Settings;
import org.apache.maven.settings.building.DefaultSettingsBuilderFactory;
import org.apache.maven.settings.building.DefaultSettingsBuildingRequest;
import org.apache.maven.settings.building.SettingsBuildingException;
import org.eclipse.aether.repository.RemoteRepository;
import org.eclipse.aether.repository.RepositoryPolicy;
import org.jspecify.annotations.Nullable;

/// Interprets `settings.xml` as `mvn` does. MIMA alone would ask Central first, disable snapshots
/// by default, ignore `updatePolicy` and `offline`, and allow plain HTTP.
record MavenSettings(Settings effective) {
  private static final String HTTP_BLOCKER = "maven-default-http-blocker";
  private static final Pattern PROPERTY = Pattern.compile("\\$\\{([^}]+)}");

  static MavenSettings read(Path file) throws IOException {
    var request =
        new DefaultSettingsBuildingRequest()
            .setUserSettingsFile(file.toFile())
            .setSystemProperties(System.getProperties());
    if (System.getProperty("maven.home", System.getenv("MAVEN_HOME")) instanceof String home) {
      request.setGlobalSettingsFile(Path.of(home, "conf", "settings.xml").toFile());
    }
    Settings settings;
    try {
      settings =
          new DefaultSettingsBuilderFactory().newInstance().build(request).getEffectiveSettings();
    } catch (SettingsBuildingException e) {
      throw new IOException(String.valueOf(e.getMessage()).strip(), e);
    }
    // Maven has this mirror in its global settings, where a user's mirror of the same id hides it.
    if (settings.getMirrors().stream().noneMatch(mirror -> HTTP_BLOCKER.equals(mirror.getId()))) {
      var blocker = new Mirror();
      blocker.setId(HTTP_BLOCKER);
      blocker.setMirrorOf("external:http:*");
      blocker.setUrl("http://0.0.0.0/");
      blocker.setBlocked(true);
      settings.addMirror(blocker);
    }
    return new MavenSettings(settings);
  }

  /// In the order of the search: later profiles before earlier ones, then Central.
  ///
  /// @param properties may be referenced in URLs
  List<RemoteRepository> repositories(
      Collection<String> activeProfiles, Map<String, String> properties) {
    Map<String, RemoteRepository> byId = new LinkedHashMap<>();
    for (Profile profile : effective.getProfiles().reversed()) {
      if (activeProfiles.contains(profile.getId())) {
        profile
            .getRepositories()
            .forEach(it -> byId.putIfAbsent(it.getId(), remote(it, properties)));
      }
    }
    byId.putIfAbsent(ContextOverrides.CENTRAL.getId(), ContextOverrides.CENTRAL);
    return List.copyOf(byId.values());
  }

  private static RemoteRepository remote(Repository repository, Map<String, String> properties) {
    String url =
        PROPERTY
            .matcher(repository.getUrl())
            .replaceAll(
                it -> Matcher.quoteReplacement(properties.getOrDefault(it.group(1), it.group())));
    return new RemoteRepository.Builder(repository.getId(), repository.getLayout(), url)
        .setReleasePolicy(policy(repository.getReleases()))
        .setSnapshotPolicy(policy(repository.getSnapshots()))
        .build();
  }

  private static RepositoryPolicy policy(
      org.apache.maven.settings.@Nullable RepositoryPolicy declared) {
    return declared == null
        ? new RepositoryPolicy()
        : new RepositoryPolicy(
            declared.isEnabled(),
            Objects.requireNonNullElse(
                declared.getUpdatePolicy(), RepositoryPolicy.UPDATE_POLICY_DAILY),
            RepositoryPolicy.CHECKSUM_POLICY_FAIL);
  }
}
