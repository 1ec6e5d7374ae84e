package io.millrace.server;

import io.millrace.config.ConfigView;
import io.millrace.config.ModuleSettings;
import io.millrace.config.NodeConfig;
import io.millrace.config.RebootstrapSettings;
import io.millrace.network.quota.ClientQuotas;
import io.millrace.network.request.connection.RequestPath;
import io.millrace.network.request.gate.ConnectionGate;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import io.millrace.server.clock.VerifiedClock;
import io.millrace.server.clock.VerifiedWorld;
import java.util.function.BiConsumer;
import org.apache.kafka.server.config.ServerLogConfigs;

/// The parts of a node that need no file, socket or peer, and that all its other parts share.
///
/// @param onFault told of what the node must stop for at once, without a clean close
record NodeFoundation(
    VerifiedWorld world,
    NodeConfig config,
    ConfigView configs,
    ClientQuotas quotas,
    RequestPath path,
    ConnectionLimitsFollower limits,
    EventLoop dutyLoop,
    BiConsumer<String, Throwable> onFault) {

  static NodeFoundation of(
      World machine, NodeConfig config, BiConsumer<String, Throwable> onFault) {
    long jumpWaitMs = config.values().getLong(ServerLogConfigs.LOG_CLEANUP_INTERVAL_MS_CONFIG);
    var world = new VerifiedWorld(machine, new VerifiedClock(machine.clock(), jumpWaitMs));
    ModuleSettings.limitClientState(world.budgets(), config.values());
    ClientQuotas quotas = ModuleSettings.clientQuotas(world, config.values());
    var path =
        new RequestPath(
            world,
            gate(world, config),
            gate(world, config),
            quotas,
            config.sockets().queuedMaxBytes());
    var configs = new ConfigView(config);
    EventLoop dutyLoop = world.dedicatedLoop("duties");
    var limits = new ConnectionLimitsFollower(world, config, path);
    configs.addListener(limits);
    RebootstrapSettings.follow(configs, path::setRebootstrapRule);
    return new NodeFoundation(world, config, configs, quotas, path, limits, dutyLoop, onFault);
  }

  private static ConnectionGate gate(World world, NodeConfig config) {
    return ModuleSettings.connectionGate(world.clock(), config.values());
  }
}
