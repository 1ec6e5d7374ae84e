package io.millrace.network.limits;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A field of a request, or a group of them, as the protocol writes it. Immutable.
sealed interface Shape {

  /// Moves the meter behind this field and charges what its decoded form takes.
  void pass(RequestMeter meter);

  /// A number, or several in a row.
  record Fixed(int bytes) implements Shape {
    @Override
    public void pass(RequestMeter meter) {
      meter.skip(bytes);
    }
  }

  record Text(boolean compact) implements Shape {
    @Override
    public void pass(RequestMeter meter) {
      int bytes = Math.max(0, meter.length(compact, 2));
      meter.skip(bytes);
      meter.charge(RequestMeter.STRING_BYTES + bytes);
    }
  }

  /// @param copied whether the decoded request has its own copy
  record Blob(boolean compact, boolean copied) implements Shape {
    @Override
    public void pass(RequestMeter meter) {
      int bytes = Math.max(0, meter.length(compact, 4));
      meter.skip(bytes);
      meter.charge(RequestMeter.BLOB_BYTES + (copied ? bytes : 0));
    }
  }

  /// @param nullable whether a byte before it says that it is there
  /// @param heapBytes of the object alone
  record Struct(boolean nullable, List<Shape> fields, int heapBytes) implements Shape {
    @Override
    @SuppressWarnings("ForLoopReplaceableByForEach") // No iterator: nothing is allocated here.
    public void pass(RequestMeter meter) {
      if (nullable && meter.int8() < 0) {
        return;
      }
      meter.charge(heapBytes);
      for (int i = 0; i < fields.size(); i++) {
        fields.get(i).pass(meter);
      }
    }
  }

  /// @param hash set where the elements go into one of Kafka's hash tables
  record Items(boolean compact, Shape element, @Nullable ElementHash hash) implements Shape {
    @Override
    public void pass(RequestMeter meter) {
      int count = Math.max(0, meter.length(compact, 4));
      meter.expect(count);
      meter.charge(
          (long) count * (hash == null ? RequestMeter.SLOT_BYTES : RequestMeter.HASHED_BYTES));
      int[] hashes = hash == null || count < KeyCollisions.FREE_ELEMENTS ? null : new int[count];
      for (int i = 0; i < count; i++) {
        int start = meter.position();
        element.pass(meter);
        if (hashes != null && hash != null) {
          hashes[i] = hash.of(meter.slice(start));
        }
      }
      if (hashes != null && KeyCollisions.areTooMany(hashes)) {
        throw new RequestMeter.TooMuch(
            "the keys of " + count + " elements are the same, or collide in a hash table");
      }
    }
  }

  /// Tagged fields (KIP-482).
  record Tags(Map<Integer, Shape> known) implements Shape {
    @Override
    public void pass(RequestMeter meter) {
      for (int n = meter.unsignedVarint(); n > 0; n--) {
        int tag = meter.unsignedVarint();
        int bytes = meter.unsignedVarint();
        Shape field = known.isEmpty() ? null : known.get(tag);
        if (field != null) {
          field.pass(meter);
        } else {
          meter.skip(bytes);
          meter.charge(RequestMeter.BLOB_BYTES + bytes);
        }
      }
    }
  }
}
