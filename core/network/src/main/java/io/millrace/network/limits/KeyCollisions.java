package io.millrace.network.limits;

import java.util.Arrays;
import java.util.Collection;

/// Tells from hash codes whether Kafka's `ImplicitLinkedHashCollection` can hold the elements of a
/// request in reasonable time.
///
/// Such a collection looks for the next free slot. When it grows it takes its elements out one by
/// one, and each of them moves all that stand behind it. A few thousand names with equal hash
/// codes, which are easy to make, or the same name as often, hold an event loop for minutes.
public final class KeyCollisions {

  /// Fewer elements are no matter, whatever their hash codes are.
  static final int FREE_ELEMENTS = 16;

  /// Names that differ hardly ever have equal hash codes by chance.
  static final int MOST_EQUAL = 64;

  /// About a second.
  private static final long MOST_STEPS = 300_000_000;

  private KeyCollisions() {}

  /// Whether names are too many with one hash code to go into such a collection together.
  public static boolean among(Collection<String> names) {
    return names.size() >= FREE_ELEMENTS
        && areTooMany(names.stream().mapToInt(name -> 31 + name.hashCode()).toArray());
  }

  /// Whether a collection that is made for the elements takes too long to fill.
  ///
  /// @param hashes of all elements; sorted by this
  static boolean areTooMany(int[] hashes) {
    Arrays.sort(hashes);
    for (int i = MOST_EQUAL; i < hashes.length; i++) {
      if (hashes[i] == hashes[i - MOST_EQUAL]) {
        return true;
      }
    }
    return steps(hashes) > MOST_STEPS;
  }

  /// Steps to take all elements out again, which a collection does when its last element comes.
  private static long steps(int[] hashes) {
    int[] homes = new int[2 * hashes.length + 1];
    for (int hash : hashes) {
      homes[(hash & 0x7fffffff) % homes.length]++;
    }
    // Elements that find no place before the end of the table go on at its start.
    int waiting = 0;
    for (int home : homes) {
      waiting = Math.max(0, waiting + home - 1);
    }
    long steps = 0;
    long run = 0;
    long movesInRun = 0;
    for (int home : homes) {
      int here = waiting + home;
      if (here == 0) {
        steps += run * movesInRun;
        run = 0;
        movesInRun = 0;
      } else {
        run++;
        waiting = here - 1;
        movesInRun += waiting;
      }
    }
    return steps + run * movesInRun;
  }
}
