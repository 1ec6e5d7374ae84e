package io.millrace.toolkit.apply;

import static io.millrace.toolkit.apply.Step.Action.CHANGE;
import static io.millrace.toolkit.apply.Step.Action.CREATE;
import static io.millrace.toolkit.apply.Step.Action.DELETE;

import io.millrace.admin.acl.AclWords;
import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.change.Resources;
import io.millrace.admin.change.ReviewClient;
import io.millrace.admin.config.ConfigSnapshot;
import io.millrace.admin.plan.Review;
import io.millrace.admin.recovery.BackupItem;
import io.millrace.admin.team.TeamOperations;
import io.millrace.admin.team.TeamOperations.LimitRequest;
import io.millrace.config.builtin.Features;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Poll;
import io.millrace.toolkit.manifest.Manifest;
import io.millrace.toolkit.manifest.Scope;
import io.millrace.toolkit.manifest.Subject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.jspecify.annotations.Nullable;

/// One run of `millrace apply`: [#plan], then possibly [#validate] and [#execute].
public final class Reconciliation {
  /// For the brokers to replay the changes.
  private static final Duration VISIBLE_WITHIN = Duration.ofSeconds(10);

  private final ManagementClient management;
  private final Manifest manifest;
  private final Map<String, Object> clientConfig;
  private final boolean prune;
  private final ClusterView view;
  private @Nullable Config broker;

  /// Reads the cluster.
  ///
  /// @param caller the user name in the client's settings, if it has one
  /// @throws CommandFailure if the files are for another cluster
  public Reconciliation(
      ManagementClient management,
      Manifest manifest,
      Map<String, Object> clientConfig,
      @Nullable String caller,
      boolean prune) {
    this.management = management;
    this.manifest = manifest;
    this.clientConfig = clientConfig;
    this.prune = prune;
    view = new ClusterView(management, manifest, caller);
    for (Scope scope : manifest.scopes()) {
      if (!scope.clusterIds().isEmpty() && !scope.clusterIds().contains(view.clusterId)) {
        throw CommandFailure.usage(
            "%s: the files are for cluster %s, but this is %s"
                .formatted(scope.place(), String.join(" or ", scope.clusterIds()), view.clusterId),
            "check the profile, or add the id to clusterIds; nothing was changed");
      }
    }
  }

  private Config broker() {
    if (broker == null) {
      broker = ConfigSnapshot.read(management.admin(), Resources.CLUSTER, true).broker();
    }
    return broker;
  }

  private Plan compare(ClusterView cluster, Set<String> newPasswords) {
    var protection = new Protection(cluster, manifest, this::broker);
    return new Planner(manifest, cluster, protection, prune).plan(newPasswords);
  }

  /// @param setPasswords sets the available passwords of existing users without comparing them
  public Plan plan(boolean setPasswords) {
    Set<String> uncompared = new TreeSet<>();
    Map<BackupItem.User, String> passwords = new LinkedHashMap<>();
    for (BackupItem item : manifest.items().values()) {
      if (item instanceof BackupItem.User user && view.items.containsKey(user.describe())) {
        uncompared.add(user.name());
        if (manifest.passwords().of(user.name()) instanceof String password) {
          passwords.put(user, password);
        }
      }
    }
    Map<String, Boolean> accepted = new HashMap<>();
    if (setPasswords) {
      passwords.keySet().forEach(user -> accepted.put(user.name(), false));
    } else if (!passwords.isEmpty()) {
      accepted.putAll(new SignIn(clientConfig, broker()).test(passwords, view.clusterId));
    }
    uncompared.removeAll(accepted.keySet());
    boolean unreachable = accepted.size() < passwords.size();
    accepted.values().removeIf(it -> it);
    Plan plan = compare(view, accepted.keySet());
    if (!uncompared.isEmpty()) {
      plan.notes.add(
          "not compared: the passwords of "
              + Plan.some(uncompared)
              + (unreachable
                  ? ", because no listener with SCRAM responds; --set-passwords sets them"
                  : ", which were not given"));
    }
    var client = new ReviewClient(management.admin(), Features.reviewRules());
    new Reviews(manifest, view, client).addTo(plan);
    return plan;
  }

  /// Adds what would fail, so that a run does not stop halfway. Errors that the run's own earlier
  /// steps may remove are left to the run, and consent is left to the risks.
  public void validate(Plan plan) {
    for (BackupItem.User user : plan.items(BackupItem.User.class, CREATE, CHANGE)) {
      if (manifest.passwords().of(user.name()) == null) {
        String sources = manifest.passwords().sources(user.name());
        plan.lacks.add(manifest.locate(user, "no password. Give it in " + sources + "."));
      }
    }
    require(plan, AclOperation.ALTER, BackupItem.User.class);
    require(plan, AclOperation.ALTER, BackupItem.Acl.class);
    require(plan, AclOperation.ALTER_CONFIGS, BackupItem.Limit.class);
    for (BackupItem.Limit limit : plan.items(BackupItem.Limit.class, CREATE, CHANGE)) {
      if (view.may(AclOperation.ALTER_CONFIGS)
          && view.call(TeamOperations.SET_LIMIT, LimitRequest.of(limit))
              instanceof TeamOperations.LimitPlan it) {
        it.review().refusals().forEach(reason -> plan.refusals.add(manifest.locate(limit, reason)));
      }
    }
    Set<String> newLimits = topicsUnder(plan, CHANGE);
    Set<String> unvalidated = topicsUnder(plan, CREATE, CHANGE);
    if (!unvalidated.isEmpty()) {
      plan.notes.add("not validated against the limits of this run: " + Plan.some(unvalidated));
    }
    boolean newRights =
        plan.items(BackupItem.Acl.class, CREATE).stream()
            .anyMatch(
                it -> view.caller == null || Subject.user(it.principal()).equals(view.caller));
    new StepWriter(management, manifest, view, plan, true)
        .write()
        .forEach((item, error) -> {
          String problem = manifest.locate(item, String.valueOf(error.getMessage()));
          if (error instanceof AuthorizationException) {
            (newRights ? plan.notes : plan.lacks).add(problem);
          } else if (!(error instanceof PolicyViolationException
              && ((item instanceof BackupItem.Topic topic && newLimits.contains(topic.name()))
                  || problem.contains(Review.NEEDS_CONSENT)))) {
            plan.refusals.add(problem);
          }
        });
  }

  /// The created and changed topics whose limits the plan sets with one of these actions.
  private static Set<String> topicsUnder(Plan plan, Step.Action... actions) {
    Set<String> prefixes = new HashSet<>();
    plan.items(BackupItem.Limit.class, actions).forEach(it -> prefixes.add(it.prefix()));
    return plan.items(BackupItem.Topic.class, CREATE, CHANGE).stream()
        .map(BackupItem.Topic::name)
        .filter(name ->
            IntStream.rangeClosed(1, name.length())
                .anyMatch(end -> prefixes.contains(name.substring(0, end))))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private void require(Plan plan, AclOperation right, Class<? extends BackupItem> type) {
    var items = plan.items(type, CREATE, CHANGE, DELETE);
    if (!items.isEmpty() && !view.may(right)) {
      plan.lacks.add(
          manifest.locate(
              items.getFirst(), "you need " + AclWords.word(right) + " on the cluster."));
    }
  }

  /// Returns when a broker shows the changes.
  ///
  /// @return the errors
  public List<String> execute(Plan plan) {
    List<String> errors = new ArrayList<>();
    new StepWriter(management, manifest, view, plan, false)
        .write()
        .forEach((item, e) -> errors.add(manifest.locate(item, String.valueOf(e.getMessage()))));
    Set<String> pending = descriptions(plan);
    try {
      if (errors.isEmpty() && !pending.isEmpty()) {
        Poll.until(
            VISIBLE_WITHIN,
            () -> {
              var now = new ClusterView(management, manifest, view.caller);
              pending.retainAll(descriptions(compare(now, Set.of())));
              return pending.isEmpty();
            });
        pending.forEach(it -> errors.add(it + ": the cluster still differs"));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new InterruptException(e);
    }
    return errors;
  }

  private static Set<String> descriptions(Plan plan) {
    return plan.items(BackupItem.class, CREATE, CHANGE, DELETE).stream()
        .map(BackupItem::describe)
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }
}
