package io.millrace.sharing.partition;

import io.millrace.network.request.message.SliceRecords;
import io.millrace.sharing.window.DeliveryRange;
import java.util.ArrayList;
import java.util.List;

/// The offsets that one fetch has locked in one partition, and the batches that contain them.
public record Acquired(List<DeliveryRange> ranges, SliceRecords records) {
  public Acquired() {
    this(new ArrayList<>(), new SliceRecords());
  }
}
