package io.millrace.cli.records;

import io.millrace.cli.records.text.InputRecord;
import io.millrace.cli.records.text.RecordReader;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.input.DoubtfulInput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads the input once before anything is sent: whoever mends the file and repeats the command
/// must not write half of it twice.
final class InputCheck {
  private static final int SHOWN = 5;

  private final String name;
  private final List<DoubtfulInput> doubts = new ArrayList<>();
  private int more;

  private InputCheck(String name) {
    this.name = name;
  }

  /// @param name what the user calls the input
  /// @param also throws [DoubtfulInput] for a record that cannot be sent
  /// @throws CommandFailure that names each doubtful line, up to a few
  static void require(String name, Input input, InputOptions options, Consumer<InputRecord> also)
      throws IOException {
    var check = new InputCheck(name);
    check.run(input, options, also);
    if (!check.doubts.isEmpty()) {
      throw check.failure();
    }
  }

  private void run(Input input, InputOptions options, Consumer<InputRecord> also)
      throws IOException {
    boolean whole = input.isWhole();
    try {
      RecordReader reader = options.read(input.preview(), _ -> {});
      whole = input.isWhole();
      while (next(reader, also, whole)) {}
      add(doubts.isEmpty() ? reader.unmet() : null);
    } catch (DoubtfulInput doubt) {
      add(doubt);
    } catch (CommandFailure failure) {
      // What has come so far may end inside a character.
      if (whole) {
        throw failure;
      }
    }
  }

  private boolean next(RecordReader reader, Consumer<InputRecord> also, boolean whole)
      throws IOException {
    try {
      InputRecord record = reader.next();
      if (record != null) {
        also.accept(record);
      }
      return record != null;
    } catch (DoubtfulInput doubt) {
      // A value that does not end yet may do so later.
      add(doubt.isLast() && !whole ? null : doubt);
      return !doubt.isLast();
    }
  }

  private void add(@Nullable DoubtfulInput doubt) {
    if (doubt != null && doubts.size() < SHOWN) {
      doubts.add(doubt);
    } else if (doubt != null) {
      more++;
    }
  }

  private CommandFailure failure() {
    DoubtfulInput first = doubts.getFirst();
    if (doubts.size() == 1) {
      String where = name + ", line " + first.line() + ": ";
      return CommandFailure.usage(
          where + first.message() + "; nothing was written", first.remedy());
    }
    var text = new StringBuilder(name + ": nothing was written, because of ");
    text.append(doubts.size() + more).append(" lines");
    doubts.forEach(doubt ->
        text.append("\n  line ").append(doubt.line()).append(": ").append(doubt.message()));
    text.append(more > 0 ? "\n  and " + more + " more" : "");
    return CommandFailure.usage(text.toString(), first.remedy());
  }
}
