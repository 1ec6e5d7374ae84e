package io.millrace.toolkit.apply;

import io.millrace.admin.recovery.BackupItem;
import io.millrace.toolkit.manifest.Manifest;
import io.millrace.toolkit.manifest.Subject;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/// The resources to which the files control access. Files without any ACL control none.
final class DeclaredResources {
  private final Map<ResourceType, NavigableSet<String>> names = new EnumMap<>(ResourceType.class);
  private final Map<ResourceType, Set<String>> prefixes = new EnumMap<>(ResourceType.class);
  private boolean hasAcls;

  DeclaredResources(Manifest manifest) {
    for (Subject subject : manifest.subjects()) {
      if (subject.kind() == Subject.Kind.TOPICS) {
        names(ResourceType.TOPIC).add(subject.name());
      } else if (subject.kind() == Subject.Kind.GROUPS) {
        names(ResourceType.GROUP).add(subject.name());
      }
    }
    for (BackupItem item : manifest.items().values()) {
      if (item instanceof BackupItem.Acl acl) {
        hasAcls = true;
        names(acl.resourceType()).add(acl.resource());
        if (acl.patternType() == PatternType.PREFIXED) {
          prefixes.computeIfAbsent(acl.resourceType(), _ -> new HashSet<>()).add(acl.resource());
        }
      }
    }
  }

  private NavigableSet<String> names(ResourceType type) {
    return names.computeIfAbsent(type, _ -> new TreeSet<>());
  }

  boolean hasAcls() {
    return hasAcls;
  }

  boolean areAffectedBy(BackupItem.Acl acl) {
    String name = acl.resource();
    String next = Objects.toString(names(acl.resourceType()).ceiling(name), "");
    Set<String> declared = prefixes.getOrDefault(acl.resourceType(), Set.of());
    return hasAcls
        && (acl.resourceType() == ResourceType.CLUSTER
            || name.equals(ResourcePattern.WILDCARD_RESOURCE)
            || (acl.patternType() == PatternType.PREFIXED
                ? next.startsWith(name)
                : next.equals(name))
            || IntStream.rangeClosed(1, name.length())
                .anyMatch(end -> declared.contains(name.substring(0, end))));
  }
}
