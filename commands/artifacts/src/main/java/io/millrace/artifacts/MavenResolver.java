package io.millrace.artifacts;

import eu.maveniverse.maven.mima.context.Context;
import eu.maveniverse.maven.mima.context.ContextOverrides;
import eu.maveniverse.maven.mima.context.Runtimes;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.eclipse.aether.DefaultRepositorySystemSession;
import org.eclipse.aether.RepositoryException;
import org.eclipse.aether.artifact.Artifact;
import org.eclipse.aether.artifact.DefaultArtifact;
import org.eclipse.aether.collection.CollectRequest;
import org.eclipse.aether.graph.Dependency;
import org.eclipse.aether.resolution.ArtifactRequest;
import org.eclipse.aether.resolution.ArtifactResult;
import org.eclipse.aether.resolution.DependencyRequest;
import org.eclipse.aether.transfer.AbstractTransferListener;
import org.eclipse.aether.transfer.TransferEvent;
import org.eclipse.aether.util.repository.SimpleArtifactDescriptorPolicy;
import org.eclipse.aether.util.repository.SimpleResolutionErrorPolicy;

/// Maven's resolver with the user's mirrors, proxies, credentials and local repository. A download
/// with a wrong or missing checksum fails.
///
/// Coordinates have the form `group:artifact[:extension[:classifier]]:version`.
///
/// @param settings a `settings.xml`, which need not exist
/// @param progress receives one line for each jar that is downloaded
public record MavenResolver(Path settings, PrintStream progress) {

  /// Uses `$MILLRACE_MAVEN_SETTINGS`, else `~/.m2/settings.xml`.
  public static MavenResolver ofUser() throws IOException {
    String named = System.getenv("MILLRACE_MAVEN_SETTINGS");
    if (named == null) {
      return new MavenResolver(
          Path.of(System.getProperty("user.home"), ".m2", "settings.xml"), System.err);
    }
    if (!Files.isReadable(Path.of(named))) {
      throw new IOException("cannot read MILLRACE_MAVEN_SETTINGS=" + named);
    }
    return new MavenResolver(Path.of(named).toAbsolutePath(), System.err);
  }

  /// Runs [#copy]. The arguments are the directory and the coordinates.
  public static void main(String[] args) {
    try {
      ofUser().copy(List.of(args).subList(1, args.length), Path.of(args[0]));
    } catch (IOException | RuntimeException e) {
      System.err.println("millrace: " + e.getMessage());
      System.exit(1);
    }
  }

  /// One artifact, without its dependencies, in the local repository.
  public Path file(String coordinates) throws IOException {
    try (Context maven = open()) {
      var request =
          new ArtifactRequest(new DefaultArtifact(coordinates), maven.remoteRepositories(), null);
      return maven
          .repositorySystem()
          .resolveArtifact(session(maven), request)
          .getArtifact()
          .getFile()
          .toPath();
    } catch (RepositoryException e) {
      throw failure(e);
    }
  }

  /// Creates `directory` with the artifacts and their runtime dependencies. It appears atomically,
  /// so an existing directory is complete.
  public void copy(List<String> coordinates, Path directory) throws IOException {
    List<Artifact> artifacts = resolve(coordinates);
    Path partial = Files.createDirectories(Path.of(directory + "." + UUID.randomUUID() + ".part"));
    try {
      for (Artifact artifact : artifacts) {
        String name = artifact.getFile().getName();
        String unique =
            Files.exists(partial.resolve(name)) ? artifact.getGroupId() + "." + name : name;
        Files.copy(artifact.getFile().toPath(), partial.resolve(unique));
      }
      Files.move(partial, directory, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      try (Stream<Path> files = Files.walk(partial)) {
        for (Path file : files.toList().reversed()) {
          Files.delete(file);
        }
      }
      // A concurrent process may have created the same directory.
      if (!Files.isDirectory(directory)) {
        throw e;
      }
    }
  }

  private List<Artifact> resolve(List<String> coordinates) throws IOException {
    try (Context maven = open()) {
      var graph = new CollectRequest().setRepositories(maven.remoteRepositories());
      coordinates.forEach(
          each -> graph.addDependency(new Dependency(new DefaultArtifact(each), "runtime")));
      return maven
          .repositorySystem()
          .resolveDependencies(session(maven), new DependencyRequest(graph, null))
          .getArtifactResults()
          .stream()
          .map(ArtifactResult::getArtifact)
          .toList();
    } catch (RepositoryException e) {
      throw failure(e);
    }
  }

  private Context open() {
    return Runtimes.INSTANCE
        .getRuntime()
        .create(
            ContextOverrides.create()
                .withUserSettings(true)
                .withUserSettingsXmlOverride(settings)
                .checksumPolicy(ContextOverrides.ChecksumPolicy.FAIL)
                .build());
  }

  /// By default, Maven treats a missing POM as one without dependencies, and caches failures.
  private DefaultRepositorySystemSession session(Context maven) {
    return new DefaultRepositorySystemSession(maven.repositorySystemSession())
        .setArtifactDescriptorPolicy(new SimpleArtifactDescriptorPolicy(false, false))
        .setResolutionErrorPolicy(new SimpleResolutionErrorPolicy(false, false))
        .setTransferListener(
            new AbstractTransferListener() {
              @Override
              public void transferSucceeded(TransferEvent event) {
                String name =
                    Path.of(event.getResource().getResourceName()).getFileName().toString();
                if (name.endsWith(".jar")) {
                  progress.printf(
                      "  downloaded %s (%d KiB)%n",
                      name, Math.ceilDiv(event.getTransferredBytes(), 1024));
                }
              }
            });
  }

  private static IOException failure(RepositoryException thrown) {
    Throwable root = thrown;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    String summary = String.valueOf(thrown.getMessage());
    String cause = String.valueOf(root.getMessage());
    return new IOException(summary.contains(cause) ? summary : summary + ": " + cause, thrown);
  }
}
