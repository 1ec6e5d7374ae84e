package io.millrace.server.api.metadata;

import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;

/// Finds the names that come more than once, and remembers hardly any: only a name that shares its
/// hash code with another can come again.
final class RepeatedNames {

  private final int[] sharedHashes;
  private final Set<String> seen = new HashSet<>();

  /// @param sharedHashes the hash codes that several names have, in order
  RepeatedNames(int[] sharedHashes) {
    this.sharedHashes = sharedHashes;
  }

  /// Whether a name with this hash code may come more than once.
  boolean isPossible(int hash) {
    return sharedHashes.length > 0 && Arrays.binarySearch(sharedHashes, hash) >= 0;
  }

  /// Whether the name has come before. To be asked once for each that comes.
  boolean isAgain(String name) {
    return isPossible(name.hashCode()) && !seen.add(name);
  }
}
