package io.millrace.tiering.store.objects;

import io.millrace.tiering.store.DamagedObjectException;
import io.millrace.tiering.store.SegmentStore.Done;
import io.millrace.tiering.store.transfer.Call;
import io.millrace.tiering.store.transfer.Lane;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.utils.Utils;

/// Temporary objects through which the users of a store detect each other. They are not encrypted.
///
/// ```
/// probes/request        a nonce and topic ids, one per line
/// probes/NONCE.marker   the id of the cluster that responds; also written to identify a store
/// ```
public final class ProbeObjects {
  private static final String REQUEST = "probes/request";
  private static final int WRITE_ATTEMPTS = 3;

  public record Request(long nonce, List<String> topicIds) {}

  private final SealedObjects objects;
  private final Lane lane;

  ProbeObjects(SealedObjects objects, Lane lane) {
    this.objects = objects.unencrypted();
    this.lane = lane;
  }

  /// The last of overlapping requests stays. In a directory they share a temporary file, so one may
  /// find it renamed or truncated.
  public Call<Done> writeRequest(Request request) {
    byte[] content = Utils.utf8(request.nonce + "\n" + String.join("\n", request.topicIds));
    return objects
        .write(lane, REQUEST, content)
        .retry(NoSuchFileException.class, WRITE_ATTEMPTS)
        .retry(DamagedObjectException.class, WRITE_ATTEMPTS);
  }

  public Call<Optional<Request>> readRequest() {
    return read(REQUEST)
        .map(text ->
            text.map(it -> it.lines().toList())
                .filter(lines -> !lines.isEmpty() && lines.getFirst().matches("\\d{1,18}"))
                .map(lines ->
                    new Request(Long.parseLong(lines.getFirst()), lines.subList(1, lines.size()))));
  }

  public Call<String> deleteRequest() {
    return objects.delete(lane, REQUEST);
  }

  public long newNonce() {
    return objects.entropy().uuid().getLeastSignificantBits() >>> Byte.SIZE;
  }

  public Call<Done> writeMarker(long nonce, String content) {
    return objects.write(lane, marker(nonce), Utils.utf8(content));
  }

  public Call<Optional<String>> readMarker(long nonce) {
    return read(marker(nonce));
  }

  public Call<String> deleteMarker(long nonce) {
    return objects.delete(lane, marker(nonce));
  }

  private Call<Optional<String>> read(String key) {
    return objects
        .readWhole(lane, key)
        .map(bytes -> Optional.of(Utils.utf8(bytes)))
        .recover(NoSuchFileException.class, Call.of(Optional.empty()));
  }

  private static String marker(long nonce) {
    return "probes/" + nonce + ".marker";
  }
}
