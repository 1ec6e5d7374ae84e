package io.millrace.linking.operation;

import io.millrace.admin.link.LinkPlan;
import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Risk;
import io.millrace.admin.text.Redaction;
import io.millrace.network.request.ErrorResponses;
import io.millrace.spi.management.OperationContext;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/// Applies a caller's ACLs to one link. A remote topic has the ACLs of its mirror's name.
public final class LinkAccess {
  private static final String WITHHELD =
      "(the details require DESCRIBE on all topics and groups that the link selects)";

  /// Coordinators of all releases report skipped resources in this form.
  private static final Pattern SKIPPED =
      Pattern.compile(
          "(?s)(?:Topic (\\S+) is not mirrored|Group(?: |s that match ')(.*)(?: is not copied|' may be missing)): .*");

  private final OperationContext context;
  private final LinkSpec spec;
  private final String prefix;
  private final boolean seesAll;

  public LinkAccess(OperationContext context, LinkSpec spec) {
    this.context = context;
    this.spec = spec;
    this.prefix = Objects.requireNonNullElse(spec.prefix(), "");
    this.seesAll =
        covers(AclOperation.DESCRIBE, ResourceType.TOPIC, prefix, spec.topicsInclude())
            && covers(AclOperation.DESCRIBE, ResourceType.GROUP, "", spec.groupsInclude());
  }

  /// A link copies records with the brokers' credentials, also of topics that are created later.
  void requireCopy() {
    for (AclOperation operation : List.of(AclOperation.READ, AclOperation.WRITE)) {
      if (!covers(operation, ResourceType.TOPIC, prefix, spec.topicsInclude())) {
        throw new TopicAuthorizationException(
            "This change requires " + operation + " on all topics that the link can select.");
      }
    }
  }

  private boolean covers(
      AclOperation operation, ResourceType type, String namePrefix, List<String> filters) {
    return (filters.isEmpty() ? List.of("*") : filters)
        .stream()
            .map(namePrefix::concat)
            .allMatch(filter ->
                filter.contains("*")
                    ? context
                        .authorization()
                        .allowsOnAll(
                            context.caller(),
                            operation,
                            type,
                            filter.substring(0, filter.indexOf('*')))
                    : context.may(operation, type, filter));
  }

  /// For a message that may name any resource of the link, in either cluster.
  String message(String text) {
    return seesAll ? context.redact(text) : WITHHELD;
  }

  /// The same for the failure of a remote request.
  <T> CompletableFuture<T> failure(Throwable failure) {
    return CompletableFuture.failedFuture(
        !seesAll && ErrorResponses.unwrap(failure) instanceof ApiException error
            ? Errors.forException(error)
                .exception("A request to the source failed " + WITHHELD + ".")
            : failure);
  }

  String name(ResourceType type, String remoteName) {
    return sees(type, remoteName) ? remoteName : Redaction.HIDDEN;
  }

  /// Omits the lines about hidden topics and groups.
  List<String> lines(List<String> lines) {
    return lines.stream().filter(this::seesSubject).map(context::redact).toList();
  }

  private boolean seesSubject(String line) {
    Matcher subject = SKIPPED.matcher(line);
    return !subject.matches()
        || (subject.group(1) instanceof String topic
            ? sees(ResourceType.TOPIC, topic)
            : sees(ResourceType.GROUP, subject.group(2)));
  }

  private boolean sees(ResourceType type, String remoteName) {
    return context.sees(type, type == ResourceType.TOPIC ? prefix + remoteName : remoteName);
  }

  LinkSpec visibleSpec() {
    return new LinkSpec(
        spec.name(),
        spec.remote(),
        filters(ResourceType.TOPIC, spec.topicsInclude()),
        filters(ResourceType.TOPIC, spec.topicsExclude()),
        filters(ResourceType.GROUP, spec.groupsInclude()),
        filters(ResourceType.GROUP, spec.groupsExclude()),
        spec.settingsExclude(),
        spec.prefix(),
        spec.acls(),
        spec.quotas(),
        spec.replicationFactor(),
        spec.witness(),
        spec.leaseMs(),
        spec.regions(),
        spec.accept());
  }

  private List<String> filters(ResourceType type, List<String> filters) {
    return filters.stream().map(it -> it.equals("*") ? it : name(type, it)).toList();
  }

  private Risk visible(Risk risk) {
    String[] resource = risk.resource().split(" ", 2);
    boolean allowed =
        switch (resource[0]) {
          case "link" -> true;
          case "topic" -> context.seesTopic(resource[1]);
          case "group" -> context.sees(ResourceType.GROUP, resource[1]);
          default -> seesAll;
        };
    return allowed
        ? new Risk(
            risk.kind(),
            risk.resource(),
            context.redact(risk.detail()),
            risk.ranges().stream()
                .filter(range -> context.seesTopic(range.partition().topic()))
                .toList(),
            risk.consentRequired(),
            risk.undo())
        : risk.withoutDetails();
  }

  /// Also repeats the risks as warnings, for clients that know no review.
  public LinkPlan visible(LinkPlan plan) {
    List<Risk> risks = plan.review().risks().stream().map(this::visible).distinct().toList();
    return new LinkPlan(
        visibleSpec(),
        plan.remoteClusterId(),
        plan.remoteSupportsLinks(),
        plan.from(),
        plan.to(),
        plan.epoch(),
        plan.topics().stream().filter(context::seesTopic).toList(),
        lines(plan.steps()),
        Stream.concat(
                risks.stream().map(Risk::detail),
                plan.warnings().stream()
                    .map(it ->
                        seesSubject(it)
                            ? context.redact(it)
                            : "A hidden topic or group is not copied."))
            .distinct()
            .toList(),
        new Review(lines(plan.review().refusals()), risks),
        plan.entry(),
        plan.assessment());
  }
}
