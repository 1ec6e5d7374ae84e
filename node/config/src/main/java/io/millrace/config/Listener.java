package io.millrace.config;

import io.millrace.network.request.Request.ListenerRole;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/// Where the node listens.
///
/// @param host as configured; empty for every interface
/// @param port as configured; 0 for one that the kernel chooses
public record Listener(
    ListenerName name, SecurityProtocol protocol, String host, int port, ListenerRole role) {}
