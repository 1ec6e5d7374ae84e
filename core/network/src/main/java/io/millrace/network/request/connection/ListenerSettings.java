package io.millrace.network.request.connection;

import io.millrace.network.request.Request;
import io.millrace.security.Authentication;
import io.millrace.security.SaslListener;
import io.millrace.security.certificate.Audience;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

/// One listener as its connections see it.
///
/// @param authentication says who its clients are
/// @param sasl how clients sign in; null where they need not
/// @param maxRequestBytes `socket.request.max.bytes`: longer frames are refused
/// @param maxIdleMs `connections.max.idle.ms`: silence after which a connection is closed; 0 or
///   less for never
public record ListenerSettings(
    ListenerName name,
    SecurityProtocol protocol,
    Request.ListenerRole role,
    Audience audience,
    Authentication authentication,
    @Nullable SaslListener sasl,
    int maxRequestBytes,
    long maxIdleMs) {}
