package io.millrace.metadata.identity;

import org.apache.kafka.server.common.OffsetAndEpoch;

/// The end of a committed batch of the metadata log. Offset and epoch alone do not identify it,
/// because a restored quorum uses both again. The batch's checksum covers its timestamp.
///
/// @param offset exclusive
public record CommitPoint(long offset, int epoch, int checksum) {
  public static final CommitPoint NONE = new CommitPoint(0, 0, 0);

  OffsetAndEpoch end() {
    return new OffsetAndEpoch(offset, epoch);
  }
}
