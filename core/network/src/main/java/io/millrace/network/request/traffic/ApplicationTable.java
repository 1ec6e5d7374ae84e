package io.millrace.network.request.traffic;

import io.millrace.runtime.Application;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;

/// The usage of one loop by application. Confined to that loop.
///
/// An application has an entry while it has a connection, so the connection budget bounds those. Of
/// the others, the latest [#MAX_DISCONNECTED] are kept.
public final class ApplicationTable {

  static final int MAX_DISCONNECTED = 256;

  private final Map<Application, ApplicationUsage> usages = new LinkedHashMap<>();
  private final SequencedSet<Application> disconnected = new LinkedHashSet<>();

  public ApplicationUsage connect(Application application, InetAddress address) {
    disconnected.remove(application);
    ApplicationUsage usage = usages.computeIfAbsent(application, ApplicationUsage::new);
    usage.onConnect(address);
    return usage;
  }

  public void disconnect(ApplicationUsage usage) {
    if (!usage.onDisconnect()) {
      return;
    }
    if (!usage.hasRequests()) {
      usages.remove(usage.application());
    } else if (disconnected.add(usage.application()) && disconnected.size() > MAX_DISCONNECTED) {
      usages.remove(disconnected.removeFirst());
    }
  }

  /// The live entries. A reader takes their snapshots in slices.
  public List<ApplicationUsage> usages() {
    return List.copyOf(usages.values());
  }
}
