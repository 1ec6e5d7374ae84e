package io.millrace.network.request.message;

import java.util.BitSet;
import org.apache.kafka.common.protocol.ApiKeys;

/// Which requests start while earlier ones of their connection wait for their answer. All others
/// are handled strictly one after the other, as Kafka does, since their effects may depend on the
/// request before. A handler can lift that for one request, with `Responder.allowOverlap`.
public final class Overlap {

  /// The ids of the requests that brokers send to coordinators, partitions and the controller. One
  /// connection carries them for many clients, and their receiver keeps them in order. Each
  /// response waits for a commit, so a heartbeat behind one could let its broker's session expire.
  private static final BitSet PIPELINED = new BitSet();

  static {
    for (ApiKeys api : ApiKeys.values()) {
      ApiDescriptor descriptor = ApiDescriptor.of(api);
      PIPELINED.set(
          api.id,
          descriptor.placement() == Placement.PIPELINED
              || (descriptor.placement() == Placement.IMMEDIATE && api.clusterAction));
    }
  }

  private Overlap() {}

  /// @param api of the request that has arrived
  /// @param behind the API of the last request that is not answered yet
  public static boolean mayStart(short api, short behind) {
    return (api == ApiKeys.PRODUCE.id && behind == ApiKeys.PRODUCE.id) || isPipelined(api);
  }

  /// Whether clients send requests that may start behind one of this API.
  public static boolean isPossible(short behind) {
    return behind == ApiKeys.PRODUCE.id || isPipelined(behind);
  }

  private static boolean isPipelined(short api) {
    return api >= 0 && PIPELINED.get(api);
  }
}
