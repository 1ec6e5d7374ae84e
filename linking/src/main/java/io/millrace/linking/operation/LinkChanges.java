package io.millrace.linking.operation;

import static io.millrace.linking.operation.Preflight.require;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.millrace.admin.api.ApiJson;
import io.millrace.admin.link.LinkPlan;
import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.link.LinkState;
import io.millrace.linking.atomicity.Atomicity;
import io.millrace.linking.atomicity.CutStore;
import io.millrace.linking.coordinator.OutdatedPrimary;
import io.millrace.linking.coordinator.TopicModes;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.lease.Lease;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.Link;
import io.millrace.linking.sync.CopiedTables;
import io.millrace.linking.sync.SourceRole;
import io.millrace.linking.sync.TopicSync;
import io.millrace.metadata.broker.ProducerIds;
import io.millrace.metadata.config.Capability;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.link.LinkUpdate.Put;
import io.millrace.network.management.OperationContext;
import io.millrace.network.request.ErrorResponses;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// Plans the changes of links, and applies a plan by storing its state.
public record LinkChanges(LinkHost host, OperationContext context) {
  // Producer ids stay below 2^53, which JSON readers can represent. Restores use the first eras.
  private static final int FIRST_ERA = 16;
  private static final int ERAS = 8_000;

  public CompletableFuture<LinkPlan> create(LinkSpec spec) {
    var access = new LinkAccess(context, spec);
    access.requireCopy();
    if (Link.find(host.image(), spec.name()) instanceof Link existing) {
      require(
          existing.spec().equals(spec),
          "The link '"
              + spec.name()
              + "' exists with another definition. Delete it first; a new link adopts its topics.");
      return unchanged(existing);
    }
    requireSupport(host);
    return new Preflight(host, spec).plan(access);
  }

  static void requireSupport(LinkHost host) {
    host.broker().quorum().refusal(Capability.LINKS).ifPresent(reason -> require(false, reason));
  }

  public CompletableFuture<LinkPlan> pause(Link link) {
    if (link.state() == LinkState.PAUSED) {
      return unchanged(link);
    }
    require(link.state() == LinkState.MIRRORING, wrongState(link, "paused"));
    return plan(
        link,
        LinkState.PAUSED,
        List.of("Stop copying records, topics and offsets."),
        List.of("Records that the source deletes during the pause are never copied."));
  }

  public CompletableFuture<LinkPlan> resume(Link link) {
    if (link.state().isSwitching()) {
      return plan(
          link,
          link.controlsRemote() ? LinkState.CANCELLING : LinkState.MIRRORING,
          List.of("Cancel the switch. The source remains the primary."),
          List.of());
    }
    if (link.state().fetches()) {
      return unchanged(link);
    }
    require(link.state() == LinkState.PAUSED, wrongState(link, "resumed"));
    return plan(
        link,
        LinkState.MIRRORING,
        List.of("Continue at the end of each mirror."),
        new SwitchWarnings(host, link).compactedTopics());
  }

  public CompletableFuture<LinkPlan> delete(Link link) {
    LinkState state = link.state();
    require(
        !state.isSwitching()
            && state != LinkState.FAILING_OVER
            && new TopicModes(host, link).areApplied(),
        "The link '"
            + link.name()
            + "' is changing its primary. Wait for that, or cancel it with resume.");
    List<String> warnings = new ArrayList<>();
    if (!state.acceptsWrites()) {
      warnings.add(
          "The topics stay read-only, without retention. To write to them, promote or fail over before deleting the link.");
    }
    if (state == LinkState.FAILED_OVER) {
      warnings.add(
          "The former primary will not be demoted: it accepts writes when it returns, and its last records are not reported.");
    } else if (state == LinkState.CANCELLING) {
      warnings.add("The source may stay read-only. A failover there makes it writable.");
    }
    return plan(
        link, null, List.of("Delete the link, and keep its topics and group offsets."), warnings);
  }

  public CompletableFuture<LinkPlan> promote(Link link) {
    return planSwitch(link, LinkState.PROMOTING)
        .exceptionallyCompose(failure ->
            ErrorResponses.unwrap(failure) instanceof ClusterAuthorizationException
                ? planSwitch(
                    new Link(
                        link.spec(),
                        link.remoteClusterId(),
                        false,
                        link.state(),
                        link.epoch(),
                        link.stateSinceMs()),
                    LinkState.PROMOTING)
                : failedFuture(failure));
  }

  public CompletableFuture<LinkPlan> reverse(Link link) {
    new LinkAccess(context, link.spec()).requireCopy();
    require(link.prefix().isEmpty(), "A link with a prefix cannot be reversed.");
    require(
        link.remoteSupportsLinks(),
        "The source cannot become a mirror: it runs Apache Kafka or an earlier release. Use promote.");
    if (link.state() == LinkState.STOPPED) {
      return planDemotion(link);
    }
    if (link.state() == LinkState.PRIMARY) {
      return new OutdatedPrimary(host, link)
          .exists()
          .thenCompose(exists -> exists ? planDemotion(link) : unchanged(link));
    }
    return planSwitch(link, LinkState.REVERSING)
        .exceptionallyCompose(failure ->
            failedFuture(
                ErrorResponses.unwrap(failure) instanceof ClusterAuthorizationException
                    ? new InvalidRequestException(
                        "The link lacks permissions at the source: ALTER on the cluster.")
                    : failure));
  }

  private CompletableFuture<LinkPlan> planDemotion(Link link) {
    return plan(
        link, LinkState.FAILED_OVER, List.of("Make the former primary the mirror."), List.of());
  }

  private CompletableFuture<LinkPlan> planSwitch(Link link, LinkState to) {
    if (link.state() == to || link.state().acceptsWrites()) {
      return unchanged(link);
    }
    require(
        link.state() == LinkState.MIRRORING || link.state() == LinkState.PAUSED,
        wrongState(link, "switched"));
    requireSupport(host);
    var access = new LinkAccess(context, link.spec());
    return host.metadata(link)
        .thenCompose(source ->
            new TopicSync(host, link, source).select().exceptionallyCompose(access::failure))
        .thenCombine(
            host.sourceInfo(link),
            (selection, info) -> {
              List<String> mirrors = new SourceRole(link, info, selection.mirrored()).mirrors();
              require(
                  mirrors.isEmpty(),
                  "The source is not the primary of "
                      + Preflight.abbreviate(mirrors)
                      + ". Create the link again without those topics, or to their primary.");
              return selection;
            })
        .thenCompose(selection -> {
          require(
              selection.failures().isEmpty(),
              "The source no longer has these topics: "
                  + Preflight.abbreviate(selection.failures().keySet())
                  + ". Delete their mirrors, or use failover.");
          List<String> steps =
              List.of(
                  link.controlsRemote()
                      ? "Make the source read-only, and abort transactions that stay open there."
                      : "Wait for 5 s without writes or open transactions at the source.",
                  "Copy the remaining records and group offsets.",
                  "Accept writes in this cluster.",
                  to == LinkState.REVERSING ? "Make the source the mirror." : "Stop mirroring.");
          CompletableFuture<?> checked =
              link.controlsRemote()
                  ? host.notifyRemote(
                      new Link(link.spec(), link.remoteClusterId(), true, to, link.epoch() + 1, 0),
                      true)
                  : completedFuture(null);
          return checked
              .thenCompose(_ -> new SwitchWarnings(host, link).collect(selection, access))
              .thenCompose(warnings -> plan(link, to, steps, warnings));
        });
  }

  /// Asks neither the source nor other brokers: a failover must not wait for either.
  public CompletableFuture<LinkPlan> failover(String name) {
    if (new DeletedLink(host.image(), name).planFailover() instanceof LinkPlan plan) {
      return completedFuture(plan);
    }
    Link link = Link.require(host.image(), name);
    if (link.state() == LinkState.FAILING_OVER || link.state().acceptsWrites()) {
      return unchanged(link);
    }
    List<String> incomplete =
        link.state().fetches() ? new SwitchWarnings(host, link).compactedTopics() : List.of();
    return plan(
        link,
        LinkState.FAILING_OVER,
        List.of(
            "Stop mirroring, and end the transactions that are open in the mirror. Atomicity: "
                + Atomicity.describe(host.image(), link, context::sees)
                + ".",
            "Accept writes in this cluster.",
            link.controlsRemote()
                ? "When the remote cluster is reachable, make it the mirror and move its remaining records to side topics."
                : "Leave the source unchanged."),
        Stream.concat(
                Stream.of(
                    link.state() == LinkState.FENCED || link.state() == LinkState.DEMOTED
                        ? "This cluster is a former primary. All records that the remote cluster has accepted since it took over will leave its topics. To keep them, run reverse there, then here."
                        : "Records that have not been mirrored will be missing here; status shows the lag. If the source is available, promote or reverse loses nothing.",
                    Lease.of(host.image(), link) instanceof Lease lease
                        ? "This needs the witness, and waits for the lease of "
                            + lease.durationMs()
                            + " ms to expire."
                        : link.controlsRemote()
                            ? "The remote cluster accepts writes until this cluster reaches it."
                            : "The source still accepts writes. Deny WRITE there after the failover."),
                incomplete.stream())
            .toList());
  }

  public CompletableFuture<?> apply(LinkPlan plan) {
    if (plan.from() == plan.to()) {
      return completedFuture(null);
    }
    MetadataImage image = host.image();
    String name = plan.link().name();
    Link current = Link.find(image, name);
    require(
        current == null
            ? plan.from() == null
            : current.state() == plan.from() && current.epoch() == plan.epoch(),
        "The link was changed concurrently. Try again.");
    if (!(plan.to() instanceof LinkState to)) {
      LinkUpdate lease =
          current != null && Lease.of(image, current) instanceof Lease held
              ? held.remove(image)
              : LinkUpdate.of();
      List<LinkUpdate> released =
          current != null && current.state().acceptsWrites()
              ? CopiedTables.release(image, name)
              : List.of();
      return Requests.forAll(released, host::update)
          .thenCompose(_ ->
              host.update(
                  LinkUpdate.merge(
                      List.of(
                          LinkUpdate.of(
                              Put.of(image, Link.TABLE, name, null),
                              Put.of(image, Link.DEMOTIONS_TABLE, name, null)),
                          CutStore.delete(image, name),
                          lease))));
    }
    boolean newEpoch =
        to.isSwitching() || to == LinkState.CANCELLING || to == LinkState.FAILING_OVER;
    var next =
        new Link(
            plan.link(),
            plan.remoteClusterId(),
            plan.remoteSupportsLinks(),
            to,
            plan.epoch() + (newEpoch ? 1 : 0),
            host.nowMs());
    Set<String> planned = Set.copyOf(plan.topics());
    List<LinkUpdate> inherited =
        current == null
            ? new DeletedLink(image, name).retain((topic, _) -> planned.contains(topic))
            : List.of();
    return Requests.forAll(inherited, host::update).thenCompose(_ -> store(host, image, next));
  }

  /// A cluster's first link also moves its producer ids to a random era.
  static CompletableFuture<?> store(LinkHost host, MetadataImage image, Link link) {
    boolean hasOwnEra = image.producerIds().nextProducerId() >= FIRST_ERA * ProducerIds.ERA;
    return host.update(
        new LinkUpdate(
            List.of(Put.of(image, Link.TABLE, link.name(), ApiJson.write(link))),
            List.of(),
            List.of(),
            List.of(),
            hasOwnEra ? 0 : (FIRST_ERA + host.random(ERAS)) * ProducerIds.ERA));
  }

  private static String wrongState(Link link, String participle) {
    return "The link '"
        + link.name()
        + "' is "
        + link.state()
        + " in this cluster and cannot be "
        + participle
        + ".";
  }

  private CompletableFuture<LinkPlan> unchanged(Link link) {
    return plan(link, link.state(), List.of(), List.of());
  }

  private CompletableFuture<LinkPlan> plan(
      Link link, @Nullable LinkState to, List<String> steps, List<String> warnings) {
    return completedFuture(
        new LinkPlan(
            link.spec(),
            link.remoteClusterId(),
            link.remoteSupportsLinks(),
            link.state(),
            to,
            link.epoch(),
            List.copyOf(link.topics(host.image()).keySet()),
            steps,
            warnings));
  }
}
