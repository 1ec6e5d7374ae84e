package io.millrace.artifacts;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import javax.net.ssl.SSLException;
import org.eclipse.aether.AbstractRepositoryListener;
import org.eclipse.aether.RepositoryEvent;
import org.eclipse.aether.repository.RemoteRepository;
import org.eclipse.aether.transfer.ArtifactNotFoundException;
import org.eclipse.aether.transfer.MetadataNotFoundException;
import org.eclipse.aether.transfer.TransferCancelledException;

/// The first failure of each repository. The resolver continues with the next repository, so its
/// result alone would report a missing artifact, or nothing. Thread-safe.
final class RepositoryProblems extends AbstractRepositoryListener {
  private final Map<String, String> byRepository = new ConcurrentSkipListMap<>();
  private volatile List<RemoteRepository> required = List.of();

  @Override
  public void artifactDownloaded(RepositoryEvent event) {
    record(event);
  }

  @Override
  public void metadataDownloaded(RepositoryEvent event) {
    record(event);
  }

  private void record(RepositoryEvent event) {
    Exception failure = event.getException();
    if (failure != null
        && !(failure instanceof ArtifactNotFoundException)
        && !(failure instanceof MetadataNotFoundException)
        && !(failure.getCause() instanceof TransferCancelledException)
        && event.getRepository() instanceof RemoteRepository repository) {
      byRepository.putIfAbsent(repository.getId(), describe(repository, failure));
    }
  }

  private static String describe(RemoteRepository repository, Throwable failure) {
    if (repository.isBlocked()) {
      return "the mirror %s blocks %s; use https, or declare a mirror for it"
          .formatted(
              repository.getId(),
              repository.getMirroredRepositories().stream().map(RemoteRepository::getId).toList());
    }
    boolean tls = false;
    Throwable root = failure;
    while (root.getCause() != null) {
      root = root.getCause();
      tls |= root instanceof SSLException;
    }
    return "repository %s failed: %s%s"
        .formatted(
            repository.getId(),
            root.getMessage() == null ? root : root.getMessage(),
            tls ? "; for a private CA, set MAVEN_OPTS=-Djavax.net.ssl.trustStore=FILE" : "");
  }

  /// Sets the repositories whose failure ends the download. Those that a dependency's POM adds are
  /// searched last, and may be long gone.
  void require(List<RemoteRepository> repositories) {
    required = repositories;
  }

  boolean hasRequiredFailed() {
    return required.stream().map(RemoteRepository::getId).anyMatch(byRepository::containsKey);
  }

  List<String> lines() {
    return List.copyOf(byRepository.values());
  }
}
