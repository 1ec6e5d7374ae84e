package io.millrace.admin.link;

import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.api.Operation;
import io.millrace.admin.client.Futures;
import io.millrace.admin.link.LinkOperations.LinkName;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.function.Predicate;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Calls [LinkOperations] and waits for their effects. Every method blocks, and throws the admin
/// client's exceptions.
public record LinkClient(ManagementClient management) {
  private static final long MIN_POLL_MS = 10;
  private static final long MAX_POLL_MS = 500;

  public <Q, P> P plan(Operation<Q, P> change, Q request) {
    return Futures.get(management.read(change, request));
  }

  /// Returns when the change is stored. The brokers complete it without the caller.
  public <Q> void apply(Operation<Q, ?> change, Q request) {
    Futures.get(management.apply(change, UUID.randomUUID().toString(), request));
  }

  /// @param name null for all links
  public List<LinkStatus> status(@Nullable String name) {
    return Futures.get(management.read(LinkOperations.STATUS, new LinkOperations.LinkQuery(name)));
  }

  public LinkReport report(String name) {
    return Futures.get(management.read(LinkOperations.REPORT, new LinkName(name)));
  }

  /// Polls until the link exists and its status satisfies `condition`.
  ///
  /// @throws TimeoutException with the last status
  public LinkStatus await(String name, Duration timeout, Predicate<LinkStatus> condition) {
    long startNs = System.nanoTime();
    while (true) {
      String last;
      try {
        LinkStatus status = status(name).getFirst();
        if (condition.test(status)) {
          return status;
        }
        last =
            status.state()
                + ", lag "
                + status.lag()
                + ", waiting for "
                + status.waitingFor()
                + ", problems "
                + status.problems();
      } catch (RetriableException | ResourceNotFoundException e) {
        last = String.valueOf(e.getMessage());
      }
      Duration elapsed = Duration.ofNanos(System.nanoTime() - startNs);
      if (elapsed.compareTo(timeout) > 0) {
        throw new TimeoutException("link " + name + " timed out: " + last);
      }
      try {
        Thread.sleep(Math.clamp(elapsed.toMillis() / 10, MIN_POLL_MS, MAX_POLL_MS));
      } catch (InterruptedException e) {
        throw new InterruptException(e);
      }
    }
  }
}
