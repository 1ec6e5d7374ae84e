import java.util.List;
import java.util.Map;
import org.opensearch.Version;
import org.opensearch.common.settings.Settings;
import org.opensearch.node.InternalSettingsPreparer;
import org.opensearch.node.Node;
import org.opensearch.plugins.PluginInfo;

/// A single OpenSearch node on the loopback address, from the jars that Maven has: the registry has
/// no distribution. Its security plugin is not there, so it asks nobody for a password.
///
/// Arguments: an empty directory and a port.
final class OpenSearchNode extends Node {

  private OpenSearchNode(Settings settings) {
    super(
        InternalSettingsPreparer.prepareEnvironment(settings, Map.of(), null, () -> "millrace"),
        List.of(
            new PluginInfo(
                "transport-netty4",
                "-",
                Version.CURRENT.toString(),
                Version.CURRENT,
                "21",
                "org.opensearch.transport.Netty4ModulePlugin",
                null,
                List.of(),
                false)),
        true);
  }

  public static void main(String[] args) throws Exception {
    Settings settings =
        Settings.builder()
            .put("path.home", args[0])
            .put("path.data", args[0] + "/data")
            .put("node.name", "millrace")
            .put("discovery.type", "single-node")
            .put("network.host", "127.0.0.1")
            .put("http.port", args[1])
            .put("transport.port", "0")
            .put("transport.type", "netty4")
            .put("http.type", "netty4")
            .put("node.processors", "1")
            .put("cluster.routing.allocation.disk.threshold_enabled", "false")
            .build();
    new OpenSearchNode(settings).start();
    Thread.currentThread().join();
  }
}
