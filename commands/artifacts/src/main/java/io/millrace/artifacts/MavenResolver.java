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
import java.util.StringJoiner;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.eclipse.aether.DefaultRepositorySystemSession;
import org.eclipse.aether.RepositoryException;
import org.eclipse.aether.RepositorySystem;
import org.eclipse.aether.RepositorySystemSession;
import org.eclipse.aether.artifact.Artifact;
import org.eclipse.aether.artifact.DefaultArtifact;
import org.eclipse.aether.collection.CollectRequest;
import org.eclipse.aether.graph.Dependency;
import org.eclipse.aether.repository.RemoteRepository;
import org.eclipse.aether.resolution.ArtifactRequest;
import org.eclipse.aether.resolution.ArtifactResult;
import org.eclipse.aether.resolution.DependencyRequest;
import org.eclipse.aether.transfer.AbstractTransferListener;
import org.eclipse.aether.transfer.TransferCancelledException;
import org.eclipse.aether.transfer.TransferEvent;
import org.eclipse.aether.util.repository.SimpleArtifactDescriptorPolicy;
import org.eclipse.aether.util.repository.SimpleResolutionErrorPolicy;

/// Maven's resolver with the user's repositories, mirrors, proxies and credentials. A download with
/// a wrong or missing checksum fails.
///
/// Coordinates have the form `group:artifact[:extension[:classifier]]:version`.
///
/// @param settings a `settings.xml`, which need not exist
/// @param progress receives one line for each jar that is downloaded
public record MavenResolver(Path settings, PrintStream progress) {

  private static final Pattern JVM_OPTION =
      Pattern.compile("-D((?:javax\\.net|jdk\\.net|jdk\\.tls|aether|maven)\\.[^=]+)=(.*)");

  /// Uses `$MILLRACE_MAVEN_SETTINGS`, else `~/.m2/settings.xml`. Copies the TLS and Maven
  /// properties in `$MILLRACE_OPTS` and `$MAVEN_OPTS` to this JVM.
  public static MavenResolver ofUser() throws IOException {
    adoptOptions(System.getenv().getOrDefault("MILLRACE_OPTS", ""));
    adoptOptions(System.getenv().getOrDefault("MAVEN_OPTS", ""));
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

  private static void adoptOptions(String options) throws IOException {
    for (String option : options.split("\\s+")) {
      Matcher property = JVM_OPTION.matcher(option);
      if (property.matches()) {
        String value = property.group(2);
        // The JDK would silently use its own certificates.
        if (property.group(1).endsWith("Store")
            && !value.equals("NONE")
            && !Files.isReadable(Path.of(value))) {
          throw new IOException("cannot read the file of " + option);
        }
        System.getProperties().putIfAbsent(property.group(1), value);
      }
    }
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
    return withMaven((system, session, repositories) ->
        system
            .resolveArtifact(
                session, new ArtifactRequest(new DefaultArtifact(coordinates), repositories, null))
            .getArtifact()
            .getFile()
            .toPath());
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
    return withMaven((system, session, repositories) -> {
      var graph = new CollectRequest().setRepositories(repositories);
      coordinates.forEach(
          each -> graph.addDependency(new Dependency(new DefaultArtifact(each), "runtime")));
      return system
          .resolveDependencies(session, new DependencyRequest(graph, null))
          .getArtifactResults()
          .stream()
          .map(ArtifactResult::getArtifact)
          .toList();
    });
  }

  private interface Resolution<T> {
    T run(
        RepositorySystem system,
        RepositorySystemSession session,
        List<RemoteRepository> repositories)
        throws RepositoryException;
  }

  private <T> T withMaven(Resolution<T> resolution) throws IOException {
    MavenSettings user = MavenSettings.read(settings);
    var problems = new RepositoryProblems();
    ContextOverrides overrides =
        ContextOverrides.create()
            .withUserSettings(true)
            .withEffectiveSettings(user.effective())
            .offline(user.effective().isOffline())
            .checksumPolicy(ContextOverrides.ChecksumPolicy.FAIL)
            .repositoryListener(problems)
            .build();
    try (Context maven = Runtimes.INSTANCE.getRuntime().create(overrides)) {
      RepositorySystem system = maven.repositorySystem();
      RepositorySystemSession session = session(maven, problems);
      List<RemoteRepository> repositories =
          system.newResolutionRepositories(
              session,
              user.repositories(
                  maven.contextOverrides().getActiveProfileIds(), session.getUserProperties()));
      problems.require(repositories);
      T result = resolution.run(system, session, repositories);
      if (problems.hasRequiredFailed()) {
        throw new RepositoryException(
            "a repository failed, so the result may be the wrong version");
      }
      problems.lines().forEach(line -> progress.println("  warning: " + line));
      return result;
    } catch (RepositoryException e) {
      throw failure(e, problems);
    }
  }

  /// By default, Maven treats a missing POM as one without dependencies, and caches failures.
  private DefaultRepositorySystemSession session(Context maven, RepositoryProblems problems) {
    return new DefaultRepositorySystemSession(maven.repositorySystemSession())
        .setArtifactDescriptorPolicy(new SimpleArtifactDescriptorPolicy(false, false))
        .setResolutionErrorPolicy(new SimpleResolutionErrorPolicy(false, false))
        .setTransferListener(
            new AbstractTransferListener() {
              /// Maven would continue with the next repository, and cache its artifact of the same
              /// name for later runs.
              @Override
              public void transferInitiated(TransferEvent event) throws TransferCancelledException {
                if (problems.hasRequiredFailed()) {
                  throw new TransferCancelledException("cancelled, because a repository failed");
                }
              }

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

  private static IOException failure(RepositoryException thrown, RepositoryProblems problems) {
    Throwable root = thrown;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    String summary = String.valueOf(thrown.getMessage());
    String cause = String.valueOf(root.getMessage());
    var message = new StringJoiner("\n  ");
    message.add(summary.contains(cause) ? summary : summary + ": " + cause);
    problems.lines().forEach(message::add);
    return new IOException(message.toString(), thrown);
  }
}
