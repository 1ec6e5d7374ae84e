package io.millrace.simulation.audit.link;

import io.millrace.simulation.audit.InvariantBroken;
import java.util.Arrays;
import java.util.List;

/// Groups that continue at the new primary process every kept record; transactional ones exactly
/// once.
public final class GroupsSkipNothing {

  private GroupsSkipNothing() {}

  public static void checkConsumed(LinkLedger ledger, List<String> kept) {
    for (String value : kept) {
      if (!ledger.consumed.contains(value)) {
        throw new InvariantBroken(GroupsSkipNothing.class, value + " was never consumed");
      }
    }
  }

  public static void checkCopies(List<String> input, List<String> output) {
    List<String> copied =
        output.stream()
            .map(value ->
                value
                    .substring(LinkLedger.COPY_PREFIX.length(), value.indexOf(':'))
                    .replace('/', ':'))
            .toList();
    int index = Arrays.mismatch(input.toArray(), copied.toArray());
    if (index >= 0) {
      throw new InvariantBroken(
          GroupsSkipNothing.class,
          "the input continues with "
              + input.stream().skip(index).limit(3).toList()
              + " and the output with "
              + output.stream().skip(index).limit(3).toList());
    }
  }
}
