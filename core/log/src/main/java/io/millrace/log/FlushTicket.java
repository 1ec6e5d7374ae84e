package io.millrace.log;

import java.io.IOException;

/// What has to be synced so that a log is durable up to an offset. Made under the log's guard by
/// [LogFlusher#prepareFlush], run by anybody without it, then handed back under the guard to
/// [LogFlusher#completeFlush].
public interface FlushTicket {

  /// Everything below is durable once [#run] has returned.
  long upToOffset();

  /// Writes indexes and snapshots ahead of [#run], so that a sync of the volume covers them.
  /// Blocks.
  void write() throws IOException;

  /// Lets go of what was written so far: its volume was synced since, or the log is deleted. [#run]
  /// then syncs only what it writes itself.
  void skipSyncs();

  /// Waits for the device. Runs at most once; a failure takes the log directory offline.
  void run() throws IOException;
}
