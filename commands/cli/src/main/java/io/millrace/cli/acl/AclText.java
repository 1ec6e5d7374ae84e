package io.millrace.cli.acl;

import io.millrace.admin.acl.AclWords;
import io.millrace.admin.text.ShellWords;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.Json;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/// ACLs as the words that make them. Those that differ in the operation only share a line.
final class AclText {

  private static final Comparator<AclBinding> ORDER =
      Comparator.comparing((AclBinding acl) -> acl.pattern().resourceType())
          .thenComparing(acl -> acl.pattern().name())
          .thenComparing(acl -> acl.pattern().patternType())
          .thenComparing(acl -> acl.entry().principal())
          .thenComparing(acl -> acl.entry().host())
          .thenComparing(acl -> acl.entry().permissionType())
          .thenComparing(acl -> acl.entry().operation());

  private AclText() {}

  /// Prints them.
  ///
  /// @param result what became of them, such as `added`; empty where they are only listed
  static void print(Console console, boolean json, Collection<AclBinding> acls, String result) {
    if (json) {
      for (AclBinding acl : acls.stream().sorted(ORDER).toList()) {
        Map<String, Object> line = json(acl);
        if (!result.isEmpty()) {
          line.put("result", result);
        }
        console.json(line);
      }
    } else {
      lines(acls).forEach(line -> console.line(result.isEmpty() ? line : result + "  " + line));
    }
  }

  static Map<String, Object> json(AclBinding acl) {
    return Json.object(
        "permission", AclWords.word(acl.entry().permissionType()),
        "user", acl.entry().principal(),
        "operation", AclWords.word(acl.entry().operation()),
        "type", AclWords.word(acl.pattern().resourceType()),
        "name", acl.pattern().name(),
        "pattern", AclWords.word(acl.pattern().patternType()),
        "host", acl.entry().host());
  }

  /// What can be typed after `millrace acl`.
  static List<String> lines(Collection<AclBinding> acls) {
    Map<AclBinding, List<String>> operations = new LinkedHashMap<>();
    acls.stream()
        .sorted(ORDER)
        .forEach(acl ->
            operations
                .computeIfAbsent(withoutOperation(acl), _ -> new ArrayList<>())
                .add(AclWords.word(acl.entry().operation())));
    List<String> lines = new ArrayList<>();
    operations.forEach((acl, words) -> lines.add(line(acl, String.join(",", words))));
    return lines;
  }

  private static AclBinding withoutOperation(AclBinding acl) {
    AccessControlEntry entry = acl.entry();
    return new AclBinding(
        acl.pattern(),
        new AccessControlEntry(
            entry.principal(), entry.host(), AclOperation.ALL, entry.permissionType()));
  }

  private static String line(AclBinding acl, String operations) {
    String host = acl.entry().host();
    String name = acl.pattern().name();
    boolean starred =
        acl.pattern().patternType() == PatternType.LITERAL
            && name.endsWith("*")
            && name.length() > 1;
    String options =
        (host.equals(AclWords.ANYWHERE) ? "" : " --host " + ShellWords.word(host))
            + (starred ? " --literal" : "");
    String words =
        " "
            + ShellWords.word(acl.entry().principal())
            + " "
            + operations
            + " "
            + resource(acl.pattern());
    // A name that looks like an option has to come after all options.
    return AclWords.word(acl.entry().permissionType())
        + (name.startsWith("-") ? options + " --" + words : words + options);
  }

  static String resource(ResourcePattern resource) {
    String type = AclWords.word(resource.resourceType());
    if (resource.resourceType() == ResourceType.CLUSTER) {
      return type;
    }
    boolean prefixed = resource.patternType() == PatternType.PREFIXED;
    return type + " " + ShellWords.word(resource.name() + (prefixed ? "*" : ""));
  }
}
