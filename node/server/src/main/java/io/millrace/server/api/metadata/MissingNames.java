package io.millrace.server.api.metadata;

import java.util.Arrays;
import java.util.Set;

/// Tells from the bytes of a name that no topic has it. A request for thousands of missing topics
/// would else mostly take memory for names that are looked up once.
final class MissingNames {

  private final AskedTopics asked;
  private final RepeatedNames repeated;

  /// The hash codes of the topics that exist, in order.
  private final int[] existing;

  MissingNames(AskedTopics asked, RepeatedNames repeated, Set<String> existing) {
    this.asked = asked;
    this.repeated = repeated;
    this.existing = existing.stream().mapToInt(String::hashCode).sorted().toArray();
  }

  /// Whether the name at `index` is legal, is asked for once, and surely is no topic's. Where this
  /// is false, it may be missing all the same.
  boolean has(int index) {
    if (!asked.isPlain(index)) {
      return false;
    }
    int hash = asked.nameHash(index);
    return !repeated.isPossible(hash) && Arrays.binarySearch(existing, hash) < 0;
  }
}
