package io.millrace.toolkit.apply;

import io.millrace.admin.acl.AclWords;
import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.link.LinkStatus;
import io.millrace.admin.plan.Risk;
import io.millrace.admin.recovery.BackupItem;
import io.millrace.admin.recovery.BackupItem.Acl;
import io.millrace.admin.recovery.BackupItem.Topic;
import io.millrace.admin.recovery.ItemState;
import io.millrace.admin.text.Glob;
import io.millrace.admin.text.InvalidInput;
import io.millrace.log.config.SystemTopics;
import io.millrace.toolkit.apply.Step.Action;
import io.millrace.toolkit.manifest.Manifest;
import io.millrace.toolkit.manifest.Subject;
import io.millrace.toolkit.manifest.Subject.Kind;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Compares the files with a cluster.
final class Planner {
  private final Manifest manifest;
  private final ClusterView view;
  private final Protection protection;
  private final boolean prune;
  private final Plan plan = new Plan();
  private final Set<Subject> declared;
  private final Set<String> untouched = new TreeSet<>();
  private final Set<String> checkedPatterns = new HashSet<>();

  Planner(Manifest manifest, ClusterView view, Protection protection, boolean prune) {
    this.manifest = manifest;
    this.view = view;
    this.protection = protection;
    this.prune = prune;
    declared = manifest.subjects();
  }

  /// @param newPasswords the existing users whose password is to be set
  Plan plan(Set<String> newPasswords) {
    declared.stream().filter(it -> !view.knows(it)).forEach(it -> plan.unknown.add(it.toString()));
    view.hidden.forEach(it -> plan.unknown.add(it.toString()));
    for (Kind kind : Kind.values()) {
      manifest.patterns(kind).stream()
          .filter(pattern -> !view.lists(kind, pattern))
          .forEach(pattern -> plan.unknown.add("undeclared " + kind.key() + " in " + pattern));
    }
    manifest
        .items()
        .forEach((id, item) -> {
          if (view.knows(Subject.of(item))) {
            compare(item, view.items.get(id), newPasswords);
          }
        });
    var resources = new DeclaredResources(manifest);
    new TreeMap<>(view.items)
        .forEach((id, item) -> {
          if (!manifest.items().containsKey(id)) {
            undeclared(item, resources);
          }
        });
    if (resources.hasAcls() && !view.knowsAll(Kind.ACLS)) {
      plan.notes.add("not compared: the ACLs of other users, which you may not see");
    }
    if (!untouched.isEmpty()) {
      plan.notes.add("left alone as internal or mirror topics: " + Plan.some(untouched));
    }
    plan.steps.sort(
        Comparator.comparing((Step it) -> it.action().compareTo(Action.DELETE) >= 0)
            .thenComparing(it -> Subject.of(it.item()).kind()));
    plan.steps.stream().map(protection::risk).filter(Objects::nonNull).forEach(plan.risks::add);
    return plan;
  }

  private void compare(BackupItem item, @Nullable BackupItem current, Set<String> newPasswords) {
    if (item instanceof Topic topic && protection.isReadOnly(topic.name())) {
      untouched.add(topic.name());
    } else if (item instanceof Topic topic && current instanceof Topic existing) {
      compareTopic(topic, existing);
    } else if (item instanceof BackupItem.User user && view.credentials.containsKey(user.name())) {
      if (current == null || newPasswords.contains(user.name())) {
        plan.steps.add(new Step(Action.CHANGE, item, item, ""));
      }
    } else {
      switch (ItemState.compare(item, current)) {
        case MISSING -> create(item);
        case DIFFERENT -> plan.steps.add(new Step(Action.CHANGE, item, current, ""));
        case EQUAL -> {}
      }
    }
  }

  private void compareTopic(Topic topic, Topic current) {
    int partitions = topic.partitions() == 0 ? current.partitions() : topic.partitions();
    int replicas = topic.replicas() == 0 ? current.replicas() : topic.replicas();
    var wanted = new Topic(topic.name(), "", partitions, replicas, topic.settings());
    if (ItemState.compare(wanted, current) == ItemState.DIFFERENT
        || replicas != current.replicas()
        || !topic.settings().keySet().containsAll(current.settings().keySet())) {
      plan.steps.add(new Step(Action.CHANGE, wanted, current, ""));
    }
    if (partitions < current.partitions()) {
      refuse(topic, "partitions cannot be removed. Declare " + current.partitions() + ".");
    }
    if (replicas != current.replicas()) {
      refuse(
          topic,
          "apply moves no data. Declare %d replicas, or first run: millrace partition reassign %s --replication-factor %d"
              .formatted(current.replicas(), topic.name(), replicas));
    }
  }

  private void create(BackupItem item) {
    plan.steps.add(new Step(Action.CREATE, item));
    if (item instanceof BackupItem.Limit && !view.hasLimits) {
      refuse(item, "limits need Millrace 0.9 or later.");
    } else if (item instanceof Acl && !view.hasAuthorizer) {
      refuse(item, "the cluster has no authorizer. Set authorizer.class.name on every node.");
    } else if (item instanceof Acl acl) {
      try {
        if (!AclWords.host(acl.host()).equals(acl.host())) {
          refuse(item, "brokers compare hosts as text. Write " + AclWords.host(acl.host()));
        }
      } catch (InvalidInput _) {
        refuse(item, "the host must be an IP address or a network.");
      }
    } else if (item instanceof Topic topic && view.links != null) {
      for (LinkStatus status : view.links) {
        LinkSpec link = status.link();
        String prefix = Objects.toString(link.prefix(), "");
        if (!status.state().acceptsWrites()
            && topic.name().startsWith(prefix)
            && link.selectsTopic(topic.name().substring(prefix.length()))) {
          String detail = "Link " + link.name() + " could no longer mirror a topic of this name.";
          plan.risks.add(
              Risk.of(Risk.Kind.TWO_WRITERS, item.describe(), detail).requiringConsent());
        }
      }
    }
  }

  private void undeclared(BackupItem item, DeclaredResources resources) {
    Subject subject = Subject.of(item);
    boolean whole = manifest.declaresWhole(subject);
    boolean inScope = manifest.isInScope(subject);
    if (manifest.ignores(subject)
        || (whole && item instanceof BackupItem.User)
        || !(whole || inScope || (item instanceof Acl acl && resources.areAffectedBy(acl)))) {
      return;
    }
    if (whole && item instanceof BackupItem.Setting) {
      plan.steps.add(new Step(Action.DELETE, item));
    } else if (protection.isExempt(item)) {
      if (item instanceof Topic topic && !SystemTopics.contains(topic.name())) {
        untouched.add(topic.name());
      }
    } else if (!inScope) {
      keep(item, "no Scope has it under " + subject.kind().key());
    } else if (protection.keeps(item) instanceof String reason) {
      keep(item, reason);
    } else if (!prune) {
      keep(item, "--prune deletes it");
    } else {
      plan.steps.add(new Step(Action.DELETE, item));
      requireDeclarations(subject);
    }
  }

  /// Files that have nothing for a pattern are more likely lost than meant to empty it. Quotas,
  /// limits and group settings are rare, so any declaration serves for them.
  private void requireDeclarations(Subject deleted) {
    Kind kind = deleted.kind();
    boolean rare = kind == Kind.QUOTAS || kind == Kind.LIMITS || kind == Kind.GROUPS;
    List<String> patterns =
        manifest.patterns(kind).stream()
            .filter(it -> new Glob(it).matches(deleted.name()))
            .toList();
    for (String pattern : patterns) {
      if (checkedPatterns.add(kind + pattern)
          && declared.stream()
              .noneMatch(
                  it -> rare || (it.kind() == kind && new Glob(pattern).matches(it.name())))) {
        plan.refusals.add(
            "The files declare no %s in %s, so --prune would delete all of them. If that is meant, delete them with the other commands."
                .formatted(kind.key(), pattern));
      }
    }
  }

  private void keep(BackupItem item, String reason) {
    plan.steps.add(new Step(Action.KEEP, item, null, reason));
  }

  private void refuse(BackupItem item, String problem) {
    plan.refusals.add(manifest.locate(item, problem));
  }
}
