package io.millrace.cli.acl;

import io.millrace.admin.acl.AclWords;
import io.millrace.toolkit.CommandFailure;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import picocli.CommandLine.Option;

/// Whether names of resources are meant as they stand.
final class Naming {

  @Option(
      names = "--prefix",
      description = "Treat names as prefixes. The same as 'NAME*' in quotes.")
  boolean prefix;

  @Option(
      names = "--literal",
      description = "An asterisk at the end belongs to the name of a group or transactional id.")
  boolean literal;

  ResourcePattern pattern(ResourceType type, String name) {
    if (prefix && literal) {
      throw CommandFailure.usage("--prefix and --literal exclude each other", "give one of them");
    }
    return AclWords.pattern(type, name, prefix, literal);
  }

  ResourcePattern verbatim(ResourceType type, String name) {
    return new ResourcePattern(type, name, prefix ? PatternType.PREFIXED : PatternType.LITERAL);
  }
}
