package io.millrace.linking.sync;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.plan.Risk;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.owner.MeshWorkers;
import io.millrace.linking.remote.RemoteMetadata;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.Link;
import io.millrace.metadata.config.DeadLetterSettings;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;

/// The risks that concern a link's log starts, groups, users, settings and permissions.
public record SyncReview(LinkHost host, Link link) {

  public CompletableFuture<List<Risk>> beforeCreation(RemoteMetadata source) {
    return all(
        List.of(
            new TopicVisibility(host, link).check(),
            orUnknown("groups", new GroupSettingsSync(new SourceGroups(host, link, source)).read()),
            SourceChecks.wayBack(host, link)));
  }

  /// For `promote` and `reverse`.
  public CompletableFuture<List<Risk>> beforeSwitch(RemoteMetadata source) {
    var groups = new SourceGroups(host, link, source);
    return withWorkers(
        all(
            List.of(
                new TopicVisibility(host, link).check(),
                orUnknown("topics", new EarlierRecords(host, link, source).check()),
                new UndoneCompactions(host).turnedOff(link),
                completedFuture(undoneCompactions().stream().map(Risk::requiringConsent).toList()),
                orUnknown("groups", new GroupRisks(host, link).beforeSwitch(groups)),
                new GroupRisks(host, link).shareGroups(true),
                orUnknown("groups", groups.missing()),
                orUnknown("groups", new GroupSettingsSync(groups).read()),
                new SourceUsers(host, link).currentRisks(),
                link.state().isSwitching()
                    ? completedFuture(List.of())
                    : new SourceClients(host, link).check().exceptionally(SourceClients::unchecked),
                completedFuture(deadLetters()),
                completedFuture(deadLetterAuthors()))));
  }

  /// Does not contact the source.
  public CompletableFuture<List<Risk>> beforeFailover() {
    var groups = new GroupRisks(host, link);
    return withWorkers(
        all(
            List.of(
                groups.beforeFailover(),
                groups.shareGroups(false),
                completedFuture(new SourceChecks(host, link).findings()),
                completedFuture(undoneCompactions()),
                completedFuture(new SourceUsers(host, link).recordedRisks()),
                completedFuture(deadLetters()),
                completedFuture(deadLetterAuthors()))));
  }

  private CompletableFuture<List<Risk>> withWorkers(CompletableFuture<List<Risk>> risks) {
    return link.isMesh()
        ? MeshWorkers.collect(host, link, true).thenCombine(risks, MeshWorkers::beforeSwitch)
        : risks;
  }

  private List<Risk> undoneCompactions() {
    return new UndoneCompactions(host).risks(link);
  }

  private List<Risk> deadLetters() {
    return new DeadLetterTopics(host, link)
        .missing().stream()
            .map(topic ->
                Risk.of(
                    Risk.Kind.WEAKENS_GUARANTEE,
                    "topic " + topic,
                    "The dead-letter topic "
                        + topic
                        + " is missing here. It is created empty; earlier letters stay at the source."))
            .toList();
  }

  private List<Risk> deadLetterAuthors() {
    return GroupSettingsSync.copies(host, link)
        .map(GroupSettingsSync.Setting::group)
        .distinct()
        .filter(group -> !DeadLetterSettings.authors(host.image(), group).isEmpty())
        .map(group ->
            Risk.of(
                Risk.Kind.UNKNOWN,
                "group " + group,
                "The dead letters of "
                    + group
                    + " wait unless the user that set them up may read its topics and write the dead-letter topic in this cluster."))
        .toList();
  }

  /// A plan is possible while the source elects or loads. A running switch tries again.
  private CompletableFuture<List<Risk>> orUnknown(
      String resource, CompletableFuture<List<Risk>> check) {
    return link.state().isSwitching()
        ? check
        : check.exceptionally(failure ->
            List.of(
                Risk.of(
                    Risk.Kind.UNKNOWN,
                    resource,
                    "The check at the source has failed: " + Errors.forException(failure) + ".")));
  }

  private static CompletableFuture<List<Risk>> all(List<CompletableFuture<List<Risk>>> checks) {
    return Requests.forAll(checks, check -> check)
        .thenApply(found -> found.stream().flatMap(List::stream).distinct().toList());
  }
}
