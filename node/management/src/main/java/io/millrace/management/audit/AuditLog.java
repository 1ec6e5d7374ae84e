package io.millrace.management.audit;

import io.millrace.config.AuditSettings;
import io.millrace.network.request.Responder;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import io.millrace.security.Authorization;
import io.millrace.security.Caller;
import io.millrace.security.RefusedSignIn;
import io.millrace.security.Repeats;
import io.millrace.security.SignInObserver;
import io.millrace.security.certificate.Certificates;
import io.millrace.spi.management.ChangeHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes events from any thread, and writes them on a loop of its own. No more than [#MOST_WAITING]
/// characters wait there; further events are lost and counted.
public final class AuditLog implements SignInObserver, AutoCloseable {

  /// Some 10,000 lines.
  static final int MOST_WAITING = 4 << 20;

  private static final Logger LOG = LoggerFactory.getLogger("io.millrace.server.audit.AuditLog");
  private static final long SILENCE_NANOS = 60_000_000_000L;

  /// Limits the rate of syncs, since the file may share a disk with the logs.
  private static final long SYNC_DELAY_NANOS = 1_000_000_000L;

  private final World world;
  private final int nodeId;
  private final String topicName;
  private final EventLoop loop;
  private final @Nullable AuditFile file;
  private final @Nullable AuditTopic topic;
  private final Repeats<RefusedSignIn> refusedSignIns;
  private final Repeats<RefusedRequest> missingRights;
  private final AtomicInteger waiting = new AtomicInteger();
  private final AtomicLong written = new AtomicLong();
  private final AtomicLong lost = new AtomicLong();

  // On the loop.
  private long toldLost;
  private long unsynced;
  private long quietUntilNanos = Long.MIN_VALUE;

  private AuditLog(World world, int nodeId, AuditSettings settings, @Nullable AuditTopic topic) {
    this.world = world;
    this.nodeId = nodeId;
    this.topicName = settings.topic();
    this.topic = topic;
    this.loop = world.dedicatedLoop("audit");
    this.refusedSignIns =
        new Repeats<>(loop, (refusal, times) -> write(event(refusal).with("count", times)));
    this.missingRights =
        new Repeats<>(
            loop, (refusal, times) -> write(refusal.in(event("refusal")).with("count", times)));
    this.file =
        settings.file().isEmpty()
            ? null
            : new AuditFile(
                world.disk(), Path.of(settings.file()), settings.fileBytes(), settings.files());
  }

  /// Null where the settings name neither file nor topic.
  ///
  /// @param topic where lines go besides the file; null where the settings name none
  public static @Nullable AuditLog of(
      World world, int nodeId, AuditSettings settings, @Nullable AuditTopic topic) {
    return settings.wanted() ? new AuditLog(world, nodeId, settings, topic) : null;
  }

  /// The same rights, with each refusal in this log.
  public Authorization over(Authorization authorization) {
    return new AuditedAuthorization(authorization, this);
  }

  /// A responder that records each change with its result before it passes the response on.
  public Responder recording(Caller caller, List<AuditedChange> changes, Responder out) {
    return new Responder() {
      @Override
      public void respond(ApiMessage response) {
        Outcomes.done(changes, response).forEach(it -> changed(caller, it));
        out.respond(response);
      }

      @Override
      public void fail(Throwable cause) {
        Errors error = Errors.forException(cause);
        changes.forEach(it -> changed(caller, it.with(error)));
        out.fail(cause);
      }
    };
  }

  @Override
  public void signedIn(
      KafkaPrincipal principal,
      InetAddress address,
      String listener,
      String mechanism,
      @Nullable X509Certificate certificate) {
    write(
        event("sign-in")
            .with("user", principal.toString())
            .from(address, listener)
            .with("mechanism", mechanism)
            .with("certificate", certificate == null ? null : Certificates.serial(certificate))
            .with(
                "issuer",
                certificate == null ? null : certificate.getIssuerX500Principal().getName())
            .with("result", "NONE"));
  }

  @Override
  public void refused(RefusedSignIn refusal) {
    if (refusedSignIns.isNew(refusal)) {
      write(event(refusal));
    }
  }

  private AuditEvent event(RefusedSignIn refusal) {
    InetAddress address = refusal.address();
    String user = refusal.user();
    return event("sign-in")
        .with("user", user == null ? null : KafkaPrincipal.USER_TYPE + ":" + user)
        .with("address", address == null ? null : address.getHostAddress())
        .with("listener", refusal.listener())
        .with("result", "REFUSED")
        .with("why", refusal.reason());
  }

  void refused(Caller caller, AclOperation operation, ResourceType type, String name) {
    // Else a node that may not write its audit log would write of nothing else.
    if (caller.api() != ApiKeys.PRODUCE || !name.equals(topicName)) {
      refused(RefusedRequest.of(caller, operation, type, name));
    }
  }

  public void refused(RefusedRequest refusal) {
    if (missingRights.isNew(refusal)) {
      write(refusal.in(event("refusal")));
    }
  }

  public void changed(Caller caller, AuditedChange change) {
    write(event(caller, change));
  }

  /// A change made through the management API.
  public void changed(Caller caller, ChangeHandler.AuditEntry entry, String id, Errors result) {
    write(
        event(
                caller,
                new AuditedChange(entry.resource().name(), entry.name(), entry.what(), result))
            .with("id", id));
  }

  private AuditEvent event(Caller caller, AuditedChange change) {
    return event("change")
        .by(caller)
        .with("resource", change.resource())
        .with("name", change.name())
        .with("what", change.what())
        .with("unset", change.unset())
        .with("before", change.before())
        .with("result", change.error().name());
  }

  private AuditEvent event(String kind) {
    return new AuditEvent(world.clock().wallMs(), nodeId, kind);
  }

  private void write(AuditEvent event) {
    String line = event.line();
    if (waiting.addAndGet(line.length()) > MOST_WAITING) {
      waiting.addAndGet(-line.length());
      lost.incrementAndGet();
      return;
    }
    loop.execute(() -> {
      waiting.addAndGet(-line.length());
      tellLost();
      append(line);
    });
  }

  private void tellLost() {
    long now = lost.get();
    if (now > toldLost && append(event("lost").with("count", now - toldLost).line())) {
      toldLost = now;
    }
  }

  /// @return whether it is in the file, or there is none
  private boolean append(String line) {
    if (topic != null) {
      topic.add(line);
    }
    if (file == null) {
      written.incrementAndGet();
      return true;
    }
    try {
      file.write(line);
      if (unsynced++ == 0) {
        loop.schedule(SYNC_DELAY_NANOS, this::sync);
      }
      written.incrementAndGet();
      return true;
    } catch (IOException e) {
      lost.incrementAndGet();
      warn(e);
      return false;
    }
  }

  private void sync() {
    if (file == null || unsynced == 0) {
      return;
    }
    try {
      file.sync();
    } catch (IOException e) {
      lost.addAndGet(unsynced);
      warn(e);
    }
    unsynced = 0;
  }

  private void warn(IOException e) {
    long now = world.clock().nanos();
    if (quietUntilNanos == Long.MIN_VALUE || now - quietUntilNanos >= 0) {
      quietUntilNanos = now + SILENCE_NANOS;
      LOG.warn("The audit log is dropping events: {}", e.getMessage());
    }
  }

  /// Events that were written.
  public long written() {
    return written.get();
  }

  /// Events that are in no file, or in no topic.
  public long lost() {
    return lost.get() + (topic == null ? 0 : topic.lost());
  }

  @Override
  public void close() {
    refusedSignIns.tell();
    missingRights.tell();
    if (topic != null) {
      topic.close();
    }
    if (file != null) {
      loop.execute(this::sync);
      loop.execute(file::close);
    }
  }
}
